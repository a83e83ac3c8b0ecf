module raftlab/mit

go 1.25
