// A user can do what the admin has granted, and nothing that the admin has revoked.
#include <algorithm>
#include <deque>
#include <format>
#include <map>
#include <set>

#include "simulator/user_rights.h"
#include "simulator/workload.h"

namespace raft::simulator {
namespace {

bool isDenial(const RespReply& reply) {
  const auto says = [&](const char* words) { return reply.text.contains(words); };
  return (reply.isError() && (says("NOPERM") || says("WRONGPASS") || says("ACL failure"))) ||
         std::ranges::any_of(reply.elements, isDenial);
}

class UserWorkload final : public Workload {
 public:
  explicit UserWorkload(World& world) : world_(world) {
    Client& admin = world.newClient();
    world.await([&]() -> std::string {
      if (!history_.changes.empty() && history_.changes.back().call.isDone()) return {};
      if (!admin.isCalling()) create(admin);
      return "ACL SETUSER fails";
    });
    admin.leave(Departure::Close);
  }

  void start() override {
    Client& admin = world_.newClient();
    admin.repeat(400ms, [this, &admin] { administer(admin); });
    Client& feeder = world_.newClient();
    feeder.repeat(250ms, [this, &feeder] { feed(feeder); });
    for (std::size_t i = 0; i < 5; ++i) {
      Actor& actor = actors_.emplace_back(world_.newClient());
      actor.client.onlyServer = i % world_.servers.size();
      actor.client.isResult = isDenial;
      actor.client.repeat(150ms, [this, &actor] { act(actor); });
      world_.timeline.at(world_.end, [&actor] {
        if (actor.client.onPush) leave(actor);
      });
    }
  }

  void judge() override {
    demandNoClearPassword();
    judgeAttempts();
    // The members replay their logs when the user may do nothing.
    world_.insist({{"ACL", "SETUSER", "anna", "-@all"}});
    const Words users = listAt({}, {"ACL", "LIST"});
    if (world_.hasFailed()) return;
    for (SimulatedServer& server : world_.servers) server.member.crash(Crash::Kill);
    for (const SimulatedServer* each : world_.staying()) {
      const std::size_t server = each->index();
      judgeWritesAt(server);
      if (listAt(server, {"ACL", "LIST"}) != users)
        world_.timeline.fail(std::format("m{} lists other users after a restart", server + 1));
    }
    judgeElements();
    if (hasLogouts_ && world_.timeline.oneIn(3)) judgeDefaultOff();
  }

 private:
  // A client that logs in as the user. The rest describes its connection.
  struct Actor {
    Client& client;
    Call login = {};
    Rights database = 0;      // what its selected database needs
    std::string queued = {};  // the value in its open transaction
  };
  using Action = void (UserWorkload::*)(Actor&);
  using Then = std::function<void(const Answer&, bool hasPassed)>;

  // The admin.

  void change(Client& admin, const Words& rules, Rights grants, Rights revokes) {
    Words command = {"ACL", rules.empty() ? "DELUSER" : "SETUSER", "anna"};
    command.insert(command.end(), rules.begin(), rules.end());
    std::string what;
    for (const std::string& word : command) what += word + " ";
    admin.call({command}, [=, this](const Answer& answer) {
      history_.changes.push_back({answer.call, what, grants, revokes, rules.empty()});
      if (rules.empty() && answer.call.isDone()) ++world_.timeline.counters["users deleted"];
      if (what.contains('>')) demandNoClearPassword();  // before a snapshot replaces the entry
      actAfterChange();
    });
  }

  // While some members have not applied it. Only a later instant tells the judge the order.
  void actAfterChange() {
    world_.timeline.after(1us, [this] {
      for (Actor& actor : actors_) act(actor);
    });
  }

  void create(Client& admin) {
    change(admin,
           {"reset", "on", ">sesame-old", "+@all", "~team:*", "&team:*", "resetdbs", "db=0,1"},
           may::atFirst, ~may::atFirst);
  }

  void kill(Client& admin) {
    admin.isResult = [](const RespReply& reply) { return reply.text.contains("No such user"); };
    admin.call({{"CLIENT", "KILL", "USER", "anna"}}, [this](const Answer& answer) {
      history_.changes.push_back({.call = answer.call, .what = "CLIENT KILL ", .deletes = true});
      actAfterChange();
    });
  }

  // It undoes each revocation before the next, so that most denials have a single cause.
  void administer(Client& admin) {
    if (world_.timeline.oneIn(3)) admin.leave(Departure::Close);
    if (hasLogouts_ && world_.timeline.oneIn(8)) return kill(admin);
    if (const Revocation* last = std::exchange(inForce_, nullptr)) {
      if (last->rules.empty() || world_.timeline.oneIn(4)) return create(admin);
      return change(admin, last->undo, last->revokes | last->keeps, last->grants);
    }
    inForce_ = &world_.timeline.oneOf(revocations_);
    for (Actor& actor : actors_) {
      const bool isIdle = actor.client.isConnected() && !actor.client.isCalling() &&
                          !actor.client.onPush && actor.queued.empty();
      if (isIdle && world_.timeline.oneIn(4)) queue(actor);  // so that its EXEC meets the change
    }
    change(admin, inForce_->rules, inForce_->grants | inForce_->keeps, inForce_->revokes);
  }

  void feed(Client& feeder) {
    const std::string value = world_.newValue();
    sentAt_[value] = world_.now();
    feeder.call({{"PUBLISH", "team:news", value},
                 {"SPUBLISH", "team:news", value},
                 {"RPUSH", "team:list", value}},
                [this, value](const Answer& answer) {
                  if (answer.call.isDone()) pushed_.insert(value);
                });
  }

  // The user's clients.

  static void leave(Actor& actor) {
    actor.client.onPush = nullptr;
    actor.client.leave(Departure::Close);
  }

  void act(Actor& actor) {
    if (actor.client.isCalling() || world_.isOver()) return;
    if (!actor.client.isConnected() || world_.timeline.oneIn(16)) return logIn(actor);
    if (!actor.queued.empty()) return execute(actor);
    if (!actor.client.onPush) (this->*world_.timeline.oneOf(actions_))(actor);
  }

  void attempt(Actor& actor, const char* what, Rights needs, const Words& command,
               const Then& then = {}) {
    actor.client.call({command}, [=, this, &actor](const Answer& answer) {
      const bool isDenied = isDenial(answer.reply);
      if (then) then(answer, answer.call.isDone() && !isDenied);
      if (answer.call.isDone())
        history_.attempts.push_back({answer.call, what, needs, isDenied, actor.login});
    });
  }

  void noteDelivery(const Actor& actor, const char* what, Rights needs, const std::string& value) {
    const Call call = {actor.login.server, sentAt_.at(value), world_.now()};
    history_.attempts.push_back({call, what, needs, false, actor.login});
  }

  Then noteWrite(const std::string& value) {
    return [this, value](const Answer& answer, bool hasPassed) {
      if (answer.call.outcome != linear::Outcome::Unknown) isWritten_[value] = hasPassed;
    };
  }

  void logIn(Actor& actor) {
    leave(actor);
    actor.database = 0;
    actor.queued.clear();
    const bool isNew = world_.timeline.oneIn(4);
    Words command = {"AUTH", "anna", isNew ? "sesame-new" : "sesame-old"};
    if (world_.timeline.oneIn(3)) command.insert(command.begin(), {"HELLO", "2"});
    attempt(actor, "a login", isNew ? may::useNewPassword : may::useOldPassword, command,
            [&actor](const Answer& answer, bool hasPassed) {
              actor.login = answer.call;
              if (!hasPassed) leave(actor);
            });
  }

  void select(Actor& actor) {
    const Rights database = actor.database ^ may::useDatabase1;
    attempt(actor, "a SELECT", may::runOthers | database, {"SELECT", database != 0 ? "1" : "0"},
            [&actor, database](const Answer&, bool hasPassed) {
              if (hasPassed) actor.database = database;
            });
  }

  void read(Actor& actor) {
    attempt(actor, "a read", may::get | may::readKeys | actor.database, {"GET", "team:none"});
  }

  void write(Actor& actor) {
    const std::string value = world_.newValue() + ";";
    attempt(actor, "a write", may::append | may::writeKeys | actor.database,
            {"APPEND", "team:text", value}, noteWrite(value));
  }

  void runScript(Actor& actor) {
    const std::string value = world_.newValue() + ";";
    const bool declares = world_.timeline.oneIn(3);
    attempt(actor, "a script",
            may::eval | may::append | (declares ? may::useKeys : may::writeKeys) | actor.database,
            {"EVAL", "return redis.call('APPEND', 'team:text', ARGV[#ARGV])", declares ? "1" : "0",
             "team:text", value},
            noteWrite(value));
  }

  static Rights transactionNeeds(const Actor& actor) {
    return may::runOthers | may::append | may::writeKeys | actor.database;
  }

  // To queue a command is not to run it, so only a denial counts here.
  void queue(Actor& actor) {
    const std::string value = world_.newValue() + ";";
    actor.client.call({{"MULTI"}, {"APPEND", "team:text", value}},
                      [this, &actor, value](const Answer& answer) {
                        if (answer.call.isDone() && isDenial(answer.reply))
                          history_.attempts.push_back(
                              {answer.call, "queuing", transactionNeeds(actor), true, actor.login});
                        if (answer.reply.text != "QUEUED") return leave(actor);
                        actor.queued = value;
                      });
  }

  void execute(Actor& actor) {
    const Then note = noteWrite(std::exchange(actor.queued, {}));
    attempt(actor, "an EXEC", transactionNeeds(actor), {"EXEC"}, note);
  }

  void pop(Actor& actor) {
    if (actor.database != 0) return select(actor);
    const Words command =
        world_.anyOf({{"BLPOP", "team:list", "0.5"},
                      {"BRPOP", "team:none", "team:list", "0.5"},
                      {"BLMPOP", "0.5", "1", "team:list", "LEFT"},
                      {"BRPOPLPUSH", "team:list", "team:moved", "0.5"},
                      {"BLMOVE", "team:list", "team:moved", "LEFT", "LEFT", "0.5"}});
    attempt(actor, "a pop", may::pop | may::useKeys, command,
            [this, &actor](const Answer& answer, bool hasPassed) {
              if (answer.call.outcome == linear::Outcome::Unknown) ++unknownPops_;
              if (!hasPassed || answer.reply.kind == RespReply::Kind::Null) return;
              popped_.insert(poppedIn(answer.reply));
              noteDelivery(actor, "an element", may::pop | may::useKeys, poppedIn(answer.reply));
            });
  }

  // As at Redis, a subscription lasts as long as the right to its channel.
  void subscribe(Actor& actor) {
    if (actor.database != 0) return select(actor);
    const Words command = world_.anyOf(
        {{"SUBSCRIBE", "team:news"}, {"PSUBSCRIBE", "team:*"}, {"SSUBSCRIBE", "team:news"}});
    attempt(actor, "a subscription", may::subscribe | may::useChannel, command,
            [this, &actor](const Answer&, bool hasPassed) {
              if (!hasPassed) return;
              if (world_.isOver()) return leave(actor);
              actor.client.onPush = [this, &actor](const RespReply& reply) {
                if (actor.client.expect(reply.elements.size() >= 3, reply))
                  noteDelivery(actor, "a message", may::useChannel, reply.elements.back().text);
              };
            });
  }

  void askSession(Actor& actor) {
    if (actor.database != 0) return select(actor);
    if (world_.timeline.oneIn(4))
      return attempt(actor, "a change of users", may::administer, {"ACL", "SETUSER", "ben"});
    attempt(actor, "a session's command", may::askSession,
            world_.timeline.oneIn(2) ? Words{"CLIENT", "ID"} : Words{"ECHO", "x"});
  }

  // The judges.

  void demandNoClearPassword() {
    if (world_.timeline.story().contains("sesame"))
      world_.timeline.fail("a member logs a password");
    for (const SimulatedServer& server : world_.servers) {
      for (const auto& [name, bytes] : server.member.folder.files()) {
        if (bytes.contains("sesame"))
          world_.timeline.fail(std::format("{} has a password in {}", server.member.name(), name));
      }
    }
  }

  void judgeAttempts() {
    static std::set<std::string> names;  // a counter does not own its name
    const auto count = [&](const std::string& name) {
      ++world_.timeline.counters[*names.insert(name).first];
    };
    for (UserAttempt& each : history_.attempts) {
      each.needs |= may::logIn;  // `off` also binds open connections
      if (mustPass(history_, each)) count(each.what + " must pass");
      if (mustBeDenied(history_, each)) count(each.what + " must be denied");
      if (each.what == "a pop" && each.isDenied && each.call.end - each.call.begin > 200ms)
        count("a pop is denied after a wait");
    }
    const std::optional<std::string> mistake = judgeUser(history_);
    if (!mistake) return;
    for (const UserChange& each : history_.changes)
      world_.timeline.note(each.what + whereAndWhen(each.call));
    world_.timeline.fail(*mistake);
  }

  Words listAt(std::optional<std::size_t> server, const Words& command) {
    const Answer answer = world_.insist({command}, server);
    Words texts;
    for (const RespReply& each : answer.reply.elements) texts.push_back(each.text);
    return texts;
  }

  void judgeWritesAt(std::size_t server) {
    std::string text;
    for (const char* database : {"0", "1"})
      text += world_.insist({{"SELECT", database}, {"GET", "team:text"}}, server).reply.text;
    for (const auto& [value, isWritten] : isWritten_) {
      if (text.contains(value) == isWritten) continue;
      world_.timeline.fail(std::format("m{}{} write {}", server + 1,
                                       isWritten ? " lacks the acknowledged" : " has the refused",
                                       value));
    }
  }

  // A denied pop takes no element.
  void judgeElements() {
    for (const std::string& value : listAt({}, {"LRANGE", "team:list", "0", "-1"}))
      pushed_.erase(value);
    for (const std::string& value : popped_) pushed_.erase(value);
    if (pushed_.size() <= unknownPops_) return;
    world_.timeline.fail(std::format("the user's list has lost {} elements, with {} unknown pops",
                                     pushed_.size(), unknownPops_));
  }

  void restartWithAdminPasswords(const Words& passwords) {
    for (SimulatedServer& server : world_.servers) {
      server.setAdminPasswords(passwords);
      server.member.crash(Crash::Kill);
    }
  }

  // While a member replays its log, it does not know yet that `default` is off.
  void judgeDefaultOff() {
    const Words login = {"AUTH", "root"};
    restartWithAdminPasswords({login[1]});
    world_.insist({login, {"ACL", "SETUSER", "default", "off"}});
    restartWithAdminPasswords({login[1]});
    Client& stranger = world_.newClient();
    stranger.acceptsAnyError = true;
    for (const SimulatedServer* server : world_.staying()) {
      stranger.onlyServer = server->index();
      world_.await([&] { return server->process ? "" : "a member is down"; });
      stranger.call({{"SET", "team:stranger", "1"}}, [](const Answer&) {});
      world_.await([&] { return stranger.whyBusy(); });
      stranger.leave(Departure::Close);
      if (world_.insist({login, {"DEL", "team:stranger"}}, server->index()).reply.text != "0")
        world_.timeline.fail("`default` writes while it is off");
    }
    world_.insist({login, {"ACL", "SETUSER", "default", "on"}});
    restartWithAdminPasswords({});
    ++world_.timeline.counters["default switched off"];
  }

  World& world_;
  const bool hasLogouts_ =
      world_.staying().front()->member.status().version >= redis::firstVersionWithLogouts;
  const std::vector<Revocation> revocations_ = world_.someOf(allRevocations());
  const std::vector<Action> actions_ =
      world_.someOf<Action>({&UserWorkload::select, &UserWorkload::read, &UserWorkload::write,
                             &UserWorkload::runScript, &UserWorkload::queue, &UserWorkload::pop,
                             &UserWorkload::subscribe, &UserWorkload::askSession});
  const Revocation* inForce_ = nullptr;
  std::deque<Actor> actors_ = {};
  UserHistory history_ = {};
  std::map<std::string, bool> isWritten_ = {};   // by value, if the client knows it
  std::map<std::string, Duration> sentAt_ = {};  // of each element and message
  std::set<std::string> pushed_ = {};
  std::set<std::string> popped_ = {};
  std::size_t unknownPops_ = 0;
};

}  // namespace

std::unique_ptr<Workload> userWorkload(World& world) {
  return std::make_unique<UserWorkload>(world);
}

}  // namespace raft::simulator
