# As work.py.
def work(number)
  File.write("runs", "#{number}\n", mode: "a")
  sleep 0.01 while File.exist?("hold-#{number}")
  return unless File.exist?("fail-#{number}")

  File.delete("fail-#{number}")
  raise "on purpose"
end
