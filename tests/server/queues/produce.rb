# As produce.py.
require_relative "tasks"

$stdin.each_line { |line| enqueue(*line.split.map(&:to_i)) }
