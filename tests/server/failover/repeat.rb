# As repeat.py.
require_relative "tasks"

loop do
  begin
    enqueue(File.read("round").to_i)
  rescue Redis::BaseError => error
    warn error.inspect
  end
  sleep 0.1
end
