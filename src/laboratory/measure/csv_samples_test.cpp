#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "measure/csv.h"

namespace raft::measure::csv_samples_test {
namespace {

using testing::StartsWith;

const std::string header = "measure,seed,at,result,value,unit\n";
const std::string clean = header + "é,1,0.5,ended,158.264,ms\né,100000,2000,never ended,,ms\n";

// The file as we would write it, or its mistake.
std::string reread(const std::string& bytes) {
  std::vector<Curve> curves;
  const std::optional<scenario::Mistake> mistake = addCsv(bytes, curves);
  return mistake ? std::to_string(mistake->at.line) + ": " + mistake->message : csvOf(curves);
}

std::string replaced(std::string text, const std::string& from, const std::string& to) {
  for (std::size_t at = text.find(from); at != text.npos; at = text.find(from, at + to.size())) {
    text.replace(at, from.size(), to);
  }
  return text;
}

// `clean` with each character in `size` bytes.
std::string encoded(std::size_t size, bool lowFirst) {
  std::string out;
  for (const char c : replaced(clean, "é", "\xe9")) {
    const std::string zeros(size - 1, '\0');
    out += lowFirst ? c + zeros : zeros + c;
  }
  return out;
}

TEST(CsvForms, OnlyUtf8IsRead) {
  const auto advice = [](const std::string& line, const std::string& byte) {
    return line + ": the byte " + byte + " is not text in UTF-8: save the file as UTF-8";
  };
  EXPECT_EQ(reread("\ufeff" + clean), clean);
  EXPECT_EQ(reread("\xff\xfe" + encoded(2, true)), advice("1", "0xff"));
  EXPECT_EQ(reread("\xfe\xff" + encoded(2, false)), advice("1", "0xfe"));
  EXPECT_EQ(reread(encoded(2, true)), advice("1", "0x00"));
  EXPECT_EQ(reread(encoded(4, false)), advice("1", "0x00"));
  EXPECT_EQ(reread(header + "caf\xe9,1,0,ended,1,ms\n"), advice("2", "0xe9"));
  const std::string withZero = header + 'a' + '\0' + "b,1,0,ended,1,ms\n";
  EXPECT_EQ(reread(withZero), withZero);
  EXPECT_THAT(reread("PK\3\4..."), StartsWith("1: is a workbook"));
}

TEST(CsvForms, AnyLineEndIsReadAndCounted) {
  for (const char* end : {"\r\n", "\r", "\r\r\n", "\n\n", "\n,,,,,\n", ",,\n"}) {
    EXPECT_EQ(reread(replaced(clean, "\n", end)), clean);
  }
  for (const char* end : {"\n", "\r\n", "\r"}) {
    EXPECT_EQ(reread(replaced(header + "\n\"a\nb\",1,0,ended,1,ms\nx,1\n", "\n", end)),
              "5: expected 6 columns, not 2");
  }
}

TEST(CsvForms, TheHeaderShowsTheSeparator) {
  for (const char* separator : {";", "\t", "|", ", ", " ; "}) {
    EXPECT_EQ(reread(replaced(clean, ",", separator)), clean);
  }
  EXPECT_EQ(reread("sep=;\nOur runs\n\n" + replaced(replaced(clean, ",", ";"), ".", ",")), clean);
}

TEST(CsvForms, FilesOfRAndPandasAreRead) {
  EXPECT_EQ(reread(R"("","measure","seed","at","result","value","unit"
"1","é",1,0.5,"ended",158.264,"ms"
"2","é",1e+05,2000,"never ended",NA,"ms"
)"),
            clean);
  EXPECT_EQ(reread(R"("measure" "seed" "at" "result" "value" "unit"
"1" "é" 1 0.5 "ended" 158.264 "ms"
"2" "é" 1e+05 2000 "never ended" NA "ms"
)"),
            clean);
  EXPECT_EQ(reread(",Unit,Seed,host,Result,At,Measure,Value\n"
                   "1,ms,100000.0,b,Never ended,2.0E+03,é,NaN\n"
                   "0,ms,1.0,a,Ended,5e-01,é,158.26399999999998"),
            clean);
}

TEST(CsvForms, NoNumberIsGuessed) {
  EXPECT_EQ(reread(header + "x,1,0,ended,\"1,234\",ms\nx,2,\"0,5\",ended,1,ms\n"),
            header + "x,1,0,ended,1.234,ms\nx,2,0.5,ended,1,ms\n");
  EXPECT_THAT(reread(header + "x,1,0,ended,5,ms\nx,2,0,ended,\"1,234\",ms\n"),
              StartsWith("3: the comma in '1,234' may mark decimals or thousands"));
  EXPECT_THAT(reread(replaced(header, ",", ";") + "x;1;0,5;ended;1.234;ms\n"),
              StartsWith("2: '1.234' has a point and '0,5' a comma"));
  EXPECT_EQ(reread(header + "x,1,260,938,ended,158,ms\n"), "2: expected 6 columns, not 7");
  for (const char* value : {"1,234.5", "1 234", "-1", "inf", "NaN", "1e99", "0x10"}) {
    EXPECT_THAT(reread(header + "x,1,0,ended,\"" + value + "\",ms\n"),
                StartsWith(std::string("2: '") + value + "' is no number of ms"));
  }
  for (const char* seed : {"1.5", "1.000", "1.23457E+11"}) {
    EXPECT_THAT(reread(header + "x," + seed + ",0,ended,1,ms\n"),
                StartsWith(std::string("2: '") + seed + "' is not a seed"));
  }
}

TEST(CsvForms, AMistakeInTheHeaderIsNamed) {
  EXPECT_THAT(reread("\nmeasure;seed;at;result;value\n"),
              StartsWith("2: the header has no column 'unit'"));
  EXPECT_THAT(reread("value," + header), StartsWith("1: the header has the column 'value' twice"));
  EXPECT_THAT(reread("a,1,0,ended,1,ms\n" + clean),
              StartsWith("1: this sample stands above the header in line 2"));
}

TEST(CsvForms, JoinedFilesCountNoRunTwice) {
  const std::string one = "x,1,0,ended,5,ms\n";
  const std::string two = "x,2,0,ended,5,ms\n";
  EXPECT_EQ(reread(header + two + "\ufeff" + header + one + one), header + one + one + two);
  EXPECT_THAT(reread(header + one + header + one), StartsWith("3: seed 1 of 'x' is in another"));
  EXPECT_THAT(reread(header + one + two + one + two),
              StartsWith("1: a sample of seed 1 of 'x' comes again after other seeds"));
}

TEST(CsvNames, NoneIsAFormulaAndEachIsReadBack) {
  for (const char* name : {"=1+1", "+1", "-1", "@a", "\t=1", "\r=1", " =1", "=a,\"b\"", "'=1",
                           "' =1", "' ' =1", "' a", "a;=1", " a ", "seed", "a\r\nb", ""}) {
    const std::vector<Curve> curves = {{.name = name, .samples = {{.seed = 1}}}};
    const std::string text = csvOf(curves);
    const std::size_t first = text.find_first_not_of("\" ", header.size());
    EXPECT_FALSE(std::string_view("=+-@\t\r").contains(text[first])) << text;
    std::vector<Curve> read;
    EXPECT_EQ(addCsv(text, read), std::nullopt);
    EXPECT_EQ(read, curves) << text;
  }
  EXPECT_EQ(csvField("a;=1"), "\"a;=1\"");
}

TEST(CsvNames, AFileWithoutGuardsKeepsItsNames) {
  for (const char* name : {"=1+1", "'=1+1", "''-1", "'a", " a"}) {
    std::vector<Curve> read;
    EXPECT_EQ(addCsv(header + name + ",1,0,ended,5,ms\n", read), std::nullopt);
    ASSERT_EQ(read.size(), 1U);
    EXPECT_EQ(read[0].name, name);
  }
}

TEST(CsvNames, ManyFilesKeepTheOrderOfTheirNames) {
  CsvMerger merger;
  for (const int seed : {2, 1}) {
    for (int name = 1000; name > 0; --name) {
      const std::string row = std::to_string(name) + "," + std::to_string(seed) + ",0,ended,5,ms";
      ASSERT_EQ(merger.add(header + row), std::nullopt);
    }
  }
  const std::vector<Curve> curves = std::move(merger).curves();
  ASSERT_EQ(curves.size(), 1000U);
  EXPECT_EQ(csvOf({curves[1]}), header + "999,1,0,ended,5,ms\n999,2,0,ended,5,ms\n");
}

}  // namespace
}  // namespace raft::measure::csv_samples_test
