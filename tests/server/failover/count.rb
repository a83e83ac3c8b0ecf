# As count.py. Ruby shares no local variable between files, so this one evaluates the example.
EXAMPLE = binding
EXAMPLE.eval(File.read("example.rb"), File.expand_path("example.rb"))

def write(counter, times)
  return [enqueue(counter.to_i)] if respond_to?(:enqueue, true)

  store = EXAMPLE.local_variable_get(:store)
  return [store.incr(counter)] if times == 1

  store.pipelined { |pipeline| times.times { pipeline.incr(counter) } }
rescue StandardError => error
  warn error.inspect
  [""] * times
end

$stdin.each_line do |line|
  counter, times = line.split
  replies = write(counter, times.to_i)
  File.write("outcomes", replies.map { |reply| "#{counter} #{reply}\n" }.join, mode: "a")
end
