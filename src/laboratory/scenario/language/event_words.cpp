#include "scenario/language/event_words.h"

#include <algorithm>
#include <ranges>

#include "scenario/language/event_question.h"
#include "scenario/language/words.h"

namespace raft::scenario {
namespace {

struct Topic {
  std::string_view name;
  std::string_view phrases;  // separated by commas, without fillers, with irregular forms
};

constexpr Topic strongTopics[] = {
    // Elections.
    {"time-out", "time out,timeout,time-out,timer,election timeout,election timer"},
    {"reset",
     "reset,restart timer,restart timeout,restart election timer,restart election timeout"},
    {"stand",
     "start election,begin election,began election,call election,trigger election,hold election,"
     "initiate election,start vote,candidate,candidacy,stand,stood,run,ran,campaign,try leader,"
     "want leader,nominate,vote itself,vote themselves"},
    {"win",
     "win,won,elect,re-elect,reelect,take over,took over,choose,chose,chosen,pick,receive "
     "majority,lose election,lost election,"
     "election fail,split vote,vote split,tie,majority vote,enough vote,become leader,became "
     "leader"},
    {"step-down",
     "step down,stand down,stood down,step aside,resign,abdicate,depose,demote,dethrone,"
     "stop leader,stop lead,stop candidate,cease leader,give up,gave up,lose leadership,"
     "lost leadership,lose role,lost role,no longer leader,no longer lead,revert,fall back,"
     "fell back,candidate follower,leader follower,become follower,became follower"},
    {"choose", "elect,choose,chose,pick"},
    {"vote", "vote,votedfor,ballot,requestvote"},
    {"pre-vote", "pre-vote,prevote,pre vote,would vote,whether could win"},
    {"follow", "follow,recognize,recognise,obey"},
    {"transfer", "transfer,hand over,handover,hand off,hand leadership,pass leadership,timeoutnow"},
    // What servers do with messages.
    {"ask", "ask,request,requestvote,client read"},
    {"tell", "tell,told"},
    {"accept", "accept,agree,grant"},
    {"acknowledge", "acknowledge,ack,acknowledgement,acknowledgment,confirm"},
    {"refuse", "refuse,refusal,reject,rejection,deny,decline,say no,said no,turn down,nack"},
    {"ignore", "ignore,disregard"},
    {"answer", "answer,reply,respond,response,serve"},
    {"send",
     "send,sent,replicate,broadcast,transmit,resend,resent,retransmit,retry,hold back,"
     "held back"},
    {"receive", "receive,hear,heard"},
    {"reach", "reach,arrive,deliver"},
    {"lose", "lose,lost,drop,miss,go missing,went missing"},
    {"duplicate", "duplicate"},
    // The log.
    {"append", "append,add,store,copy,behind,lag,lack,missing entry"},
    {"delete",
     "delete,remove,truncate,throw,threw,thrown,discard,erase,drop,undo,roll back,wipe,disappear,"
     "vanish,gone,shrink,shrank,shorter"},
    {"overwrite", "overwrite,overwrote,overwritten,replace,conflict"},
    {"next-index", "nextindex,next index,decrement,back off,backtrack"},
    {"match-index", "matchindex,match index,match"},
    {"pipeline", "pipeline,without wait"},
    {"commit", "commit,commitindex,commit index,uncommitted"},
    {"apply", "apply,execute,carry out,lastapplied"},
    {"outcome", "outcome,fate,doubt"},
    // Snapshots and members.
    {"snapshot", "snapshot,compact,compaction,installsnapshot"},
    {"install", "install,load,restore"},
    {"chunk", "chunk,byte"},
    {"need", "need"},
    {"configuration", "configuration,config,membership,joint,member,reconfigure"},
    {"join", "join,add,learner"},
    {"promote", "promote,promotion,voter"},
    {"leave", "leave,left,remove,kick"},
    {"catch-up", "catch up,caught up"},
    {"abort", "abort,stop wait,cancel,abandon,give up,gave up"},
    {"complete", "complete,finish,succeed"},
    // Clients.
    {"lease", "lease"},
    {"redirect", "redirect,forward"},
    {"session", "session"},
    // Faults.
    {"crash", "crash,die,dying,go down,went down,kill,dead,shut down"},
    {"restart", "restart,rejoin,reboot,come back,came back,recover,start again"},
    {"pause", "pause,freeze,froze,frozen,hang,hung"},
    {"resume", "resume,wake,woke,unpause"},
    {"partition", "partition,cut,isolate,disconnect,split,separate,link,lose network,lost network"},
    {"link", "link"},
    {"heal", "heal,reconnect,repair,work again,partition end"},
    {"write", "write,wrote,written,persist,save,sync,flush"},
    {"durable", "durable"},
    {"stall", "stall"},
    {"torn", "torn,tear,part entry"},
    {"flip", "flip,corrupt,damage,checksum"},
    {"clock", "clock,drift"},
    {"violate",
     "leader completeness,election safety,log matching,state machine safety,"
     "violate,violation,invariant,safety,alarm"},
};

constexpr Topic weakTopics[] = {
    {"not",
     "not,never,no,nobody,noone,nothing,neither,none,cannot,unable,fail,failure,stuck,uncommitted,"
     "lose election,missing entry,"
     "lost election,election fail,split vote,vote split,tie,behind,lag,lack,hold back,held back"},
    {"fail", "fail,failure,lose election,lost election,election fail,split vote,vote split,tie"},
    {"leader", "leader,lead,led,leadership"},
    {"follower", "follower,become follower,became follower"},
    {"election", "election,re-election,reelection"},
    {"term", "term,currentterm"},
    {"entry", "entry,command,log,no-op,noop,index,proposal"},
    {"message", "message,packet,rpc,appendentries"},
    {"heartbeat", "heartbeat"},
    {"read", "read,client read"},
    {"client", "client,client read"},
    {"disk", "disk"},
    {"again", "again,twice,retry,repeat,resend,resent,retransmit"},
    {"count", "once,twice,two times,often,many times,double"},
    {"several", "two leader,2 leader,both leader,multiple leader,several leader,split brain"},
    {"progress", "stuck,progress,block,unavailable,deadlock,stall,hang,frozen"},
    {"start", "start,begin,began,boot"},
    {"stop", "stop,down"},
    {"know", "know,knew,learn,learnt,find out,found out"},
    {"happen", "happen"},
    {"change",
     "change,increase,go up,went up,rise,rose,raise,advance,bump,increment,update,jump,move,grow,"
     "grew,higher,lower,switch,adopt,go,went,back,return,turn"},
};

constexpr std::string_view fillers =
    "a an the its it their his her own this that these those there so too just only also even "
    "still "
    "yet already now then ever suddenly really actually finally always keep keeps kept being be "
    "been is are was were do does did has have had can could will should would become becomes "
    "became "
    "becoming another new newer next last latest old older former previous current "
    "first any anymore some one all of to for from by with on in into at as and or server servers "
    "node nodes decide decides decided get gets got gotten getting take takes took taken make "
    "makes "
    "made give gives gave given up off away why how when who what where which come exactly "
    "whom about cluster system could able manage managed itself please ,";

struct MessageWord {
  std::string_view words;
  std::string_view names;  // separated by commas
};
constexpr MessageWord messageWords[] = {
    {"heartbeat heartbeats", "heartbeat"},
    {"appendentries", "AppendEntries,heartbeat"},
    {"requestvote", "RequestVote"},
    {"vote votes", "vote,refusal to vote,RequestVote"},
    {"pre-vote pre-votes prevote", "PreVote,pre-vote,pre-vote refusal"},
    {"acknowledgement acknowledgment ack", "acknowledgement"},
    {"installsnapshot snapshot", "InstallSnapshot"},
    {"timeoutnow", "TimeoutNow"}};

std::vector<std::string_view> partsOf(std::string_view text, char separator) {
  std::vector<std::string_view> out;
  for (const auto part : std::views::split(text, separator)) out.emplace_back(part);
  return out;
}

// Whether `word` is `base` or one of its regular inflections.
bool isFormOf(std::string_view word, std::string_view base) {
  const std::string_view stem = base.substr(0, base.size() - 1);
  if (!word.starts_with(stem)) return false;
  const std::string_view end = word.substr(stem.size());
  const char last = base.back();
  if (last == 'y' && isAmong("ies ied", end)) return true;
  if (last == 'e' && isAmong("ed ing", end)) return true;
  if (!end.starts_with(last)) return false;
  const bool isDoubled = end.size() > 2 && end[1] == last;
  return end.size() == 1 || isAmong("s es ed ing", end.substr(isDoubled ? 2 : 1));
}

// The number of words of the phrase, if `words` begin with it; else 0. Fillers may stand between.
std::size_t lengthOf(std::string_view phrase, std::span<const std::string> words) {
  if (words.empty() || !words[0].starts_with(phrase[0])) return 0;  // spares most of the work
  std::size_t at = 0;
  for (const std::string_view base : partsOf(phrase, ' ')) {
    const auto isSkipped = [&] { return isFiller(words[at]) && !isFormOf(words[at], base); };
    while (at != 0 && at < words.size() && isSkipped()) ++at;
    if (at == words.size() || !isFormOf(words[at], base)) return 0;
    ++at;
  }
  return at;
}

void noteLongest(const Topic& topic, std::span<const std::string> words, Topics& best) {
  for (const std::string_view phrase : partsOf(topic.phrases, ',')) {
    const std::size_t length = lengthOf(phrase, words);
    if (length > best.words) best = {.words = length};
    if (length != 0 && length == best.words) best.names.push_back(topic.name);
  }
}

}  // namespace

std::string lowered(std::string_view word) {
  std::string out = text::lowered(word);
  if (const std::size_t at = out.find("’"); at != std::string::npos) {
    out.replace(at, std::string_view("’").size(), "'");
  }
  return out;
}

Topics topicsAt(std::span<const std::string> words) {
  Topics best;
  for (const Topic& topic : strongTopics) noteLongest(topic, words, best);
  for (const Topic& topic : weakTopics) noteLongest(topic, words, best);
  return best;
}

std::vector<std::string> unreadAmong(std::span<const std::string> words, std::string_view used) {
  // These go with the verb of nearly any event, or the reader has narrowed the search by them.
  constexpr std::string_view implied =
      "not change leader follower election term entry message heartbeat happen";
  const auto counts = [&](std::string_view it) {
    const bool isForeign = it == "entry" && isAmong(used, "read");  // a read has no entry
    return isAmong(used, it) || (isAmong(implied, it) && !isForeign);
  };
  std::vector<std::string> out;
  while (!words.empty()) {
    const Topics next = topicsAt(words);
    std::string phrase = words[0];
    for (std::size_t i = 1; i < next.words; ++i) phrase += " " + words[i];
    if (!isFiller(phrase) && std::ranges::none_of(next.names, counts)) out.push_back(phrase);
    words = words.subspan(std::max<std::size_t>(next.words, 1));
  }
  return out;
}

bool isWeakTopic(std::string_view name) {
  return std::ranges::count(weakTopics, name, &Topic::name) != 0;
}

bool isTopic(std::string_view name) {
  return isWeakTopic(name) || std::ranges::count(strongTopics, name, &Topic::name) != 0;
}

bool isFiller(std::string_view word) { return isAmong(fillers, word); }

std::vector<std::string_view> messagesCalled(std::string_view word) {
  for (const MessageWord& each : messageWords) {
    if (isAmong(each.words, word)) return partsOf(each.names, ',');
  }
  return {};
}

}  // namespace raft::scenario
