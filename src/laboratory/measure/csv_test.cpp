#include "measure/csv.h"

#include <gtest/gtest.h>

namespace raft::measure::csv_test {
namespace {

using Result = Sample::Result;

const std::string header = "measure,seed,at,result,value,unit\n";

TEST(Csv, IsReadAsItWasWritten) {
  std::vector<Curve> curves = {{.name = "downtime"}, {.name = "a \"b\", c", .unit = "messages"}};
  curves[0].samples = {{.seed = 1, .at = Time(500), .value = 40'000},
                       {.seed = 2, .value = 10'000},
                       {.seed = 2, .at = Time(1000), .value = 10'001},  // two requests of a run
                       {.seed = 3, .result = Result::NeverEnded}};
  curves[1].samples = {{.seed = 7, .value = 812'000}, {.seed = 8, .result = Result::NeverBegan}};
  const std::string text = csvOf(curves);
  EXPECT_EQ(text, header + R"(downtime,1,0.5,ended,40,ms
downtime,2,0,ended,10,ms
downtime,2,1,ended,10.001,ms
downtime,3,0,never ended,,ms
"a ""b"", c",7,0,ended,812,messages
"a ""b"", c",8,,never began,,messages
)");
  std::vector<Curve> read;
  EXPECT_EQ(addCsv(text, read), std::nullopt);
  EXPECT_EQ(read, curves);
}

TEST(Csv, AddsUpTheSeedsOfSeveralFiles) {
  std::vector<Curve> read;
  EXPECT_EQ(addCsv(header + "x,3,0,ended,5,ms\n", read), std::nullopt);
  EXPECT_EQ(addCsv(header + "x,1,0,ended,2.5,ms\r\n", read), std::nullopt);
  EXPECT_EQ(csvOf(read), header + "x,1,0,ended,2.5,ms\nx,3,0,ended,5,ms\n");
  EXPECT_EQ(addCsv(header + "x,3,0,ended,5,ms\n", read)->message,
            "seed 3 of 'x' is in another file, too: expected one scenario, and other seeds in each "
            "file");
  EXPECT_EQ(addCsv(header + "x,4,0,ended,5,terms\n", read)->message,
            "'x' is in terms, but in ms in another file");
}

TEST(Csv, IsRefusedWithItsLineIfItIsNotOurs) {
  const auto wrong = [](const std::string& text) {
    std::vector<Curve> read;
    const std::optional<scenario::Mistake> mistake = addCsv(text, read);
    return mistake ? std::to_string(mistake->at.line) + ": " + mistake->message : "";
  };
  EXPECT_EQ(wrong("a,b\n1,2\n"),
            "1: is no CSV file of `raftlab measure --csv`: expected the columns "
            "measure,seed,at,result,value,unit");
  EXPECT_EQ(wrong(header + "x,1,0,ended,5,ms\nx,1\n"), "3: expected 6 columns, not 2");
  EXPECT_EQ(wrong(header + "x,-1,0,ended,5,ms\n"),
            "2: '-1' is not a seed: expected a whole number");
  EXPECT_EQ(wrong(header + "x,1,0,soon,5,ms\n"),
            "2: 'soon' is no result: expected ended, never ended or never began");
  EXPECT_EQ(wrong(header + "x,1,0,ended,5,km\n"),
            "2: 'km' is no unit: expected ms, messages, bytes, elections or terms");
  EXPECT_EQ(wrong(header + "x,1,,ended,5,ms\n"), "2: '' is no time in milliseconds");
  EXPECT_EQ(wrong(header + "x,1,0,ended,,ms\n"), "2: '' is no number of ms");
  EXPECT_EQ(wrong(header + "x,1,0,never ended,3,ms\n"),
            "2: expected no value where it never ended");
  EXPECT_EQ(wrong(header + "\"x,1,0,ended,3\n"), "2: a quote does not close");
}

}  // namespace
}  // namespace raft::measure::csv_test
