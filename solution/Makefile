# make        builds and plays the examples
# make test   runs the tests
# make grade  runs this directory's node.h under Raftlab's grader

CXXFLAGS ?= -Wall -Wextra
# The checkout's, or else an installed one. For another: make grade RAFTLAB=path/to/raftlab
RAFTLAB ?= $(shell test -f ../raftlab && echo ../raftlab || echo raftlab)

.PHONY: play test grade clean
play: raft
	./raft
test: tests
	./tests
grade: grader/adapter
	"$(RAFTLAB)" grade --strict -- grader/adapter
clean:
	rm -rf raft tests grader/adapter grader/module

raft: main.cpp $(wildcard *.h)
	$(CXX) -std=c++23 $(CXXFLAGS) -o $@ $<
tests: tests.cpp $(wildcard *.h)
	$(CXX) -std=c++23 $(CXXFLAGS) -o $@ $<
grader/adapter: grader/adapter.cpp grader/module/raftlab.h $(wildcard *.h)
	$(CXX) -std=c++23 -O1 $(CXXFLAGS) -Igrader/module -o $@ $<

# The grader's starter code has the header that speaks its protocol.
grader/module/raftlab.h:
	@test -f "$$(command -v "$(RAFTLAB)")" || { echo "There is no program '$(RAFTLAB)'." \
	  "Name that of a checkout: make grade RAFTLAB=path/to/checkout/raftlab" >&2; exit 1; }
	@program=$$(realpath "$$(command -v "$(RAFTLAB)")") && mkdir -p $(@D) && cd $(@D) && \
	  "$$program" grade --new cpp >/dev/null && rm my_raft.cpp
