using Google.Protobuf;
using Swarm.Agent.EventLog;
using Swarm.Agent.Replication;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.Protocol.V1;
using Xunit;
using CampaignOwner = Swarm.Core.Authorisation.CampaignOwner;

namespace Swarm.UnitTests.Replication;

/// <summary>The rules by which log entries change the replicas.</summary>
public sealed class ReplicaSetTests
{
    private ReplicaSet _set = new();
    private long _now = 100;

    private IEnumerable<string> Names => _set.Replicas.Select(replica => replica.Agent);

    [Fact]
    public void Only_the_agent_that_an_operator_named_chooses_the_first_replicas()
    {
        AssertIgnored(() => Plan("a", "a", "b", "c"));
        AssertIgnored(() => Request("a", new Requester(new CampaignOwner("ann", []), 5)));
        Request("a");
        AssertIgnored(() => Plan("b", "a", "b", "c"));
        AssertIgnored(() => Plan("a", "a", "b"));

        Plan("a", "a", "b", "c");

        AssertIgnored(() => Plan("a", "a", "b", "d"));
        Array.ForEach(["a", "b", "c"], Offer);
        Complete("a");
        Assert.Equal(["a", "b", "c"], Names);
        Assert.Null(_set.Plan);
        AssertIgnored(() => Plan("a", "a", "b", "d"));
    }

    [Fact]
    public void A_standby_that_recovers_retires_the_host_and_inherits_the_order()
    {
        Request("a");
        Plan("a");

        ReplicaSet recovered = _set.RecoveredBy(Assert.Single(_set.Hosts()), 500);

        Assert.Equal(("b", "a"), (recovered.Planner, Assert.Single(recovered.Retired).Agent));
        Assert.Null(recovered.Plan);
    }

    [Fact]
    public void A_move_survives_a_newer_set_and_a_recovery_outranks_every_set_of_the_old_replicas()
    {
        Replica first = new() { Agent = "a", Endpoint = "old:1" };
        ReplicaSet known = new() { AsOfMicros = 1, Replicas = { first } };
        ReplicaSet later = new(known) { AsOfMicros = 900 };
        ReplicaSet moved = known.WithAddresses([new Replica(first) { Endpoint = "new:1", Moves = 1 }]);
        ReplicaSet recovered = known.RecoveredBy(first, 5);

        Assert.Equal(new ReplicaSet(moved) { AsOfMicros = 900 }, moved.Merge(later));
        Assert.Equal("new:1", later.Merge(moved).Replicas[0].Endpoint);
        Assert.Same(moved, moved.Merge(known));
        Assert.Same(recovered, recovered.Merge(later));
        Assert.Same(recovered, later.Merge(recovered));
    }

    [Fact]
    public void Servers_start_only_when_all_have_offered_and_become_replicas_on_completion()
    {
        Request("a b c");
        Offer("a");
        Offer("b");
        Complete("a");
        Assert.Empty(_set.Servers());

        Offer("c");
        Assert.Equal(3, _set.Servers().Count);
        Assert.Empty(Names);

        Complete("a");
        Assert.Equal(["a", "b", "c"], Names);
        Assert.Null(_set.Change);
    }

    [Fact]
    public void A_replacement_keeps_the_old_server_until_it_is_complete()
    {
        Replicate();

        Request("b c d");
        Offer("d");
        Assert.Equal(["a", "b", "c", "d"], _set.Servers().Select(replica => replica.Agent));
        Complete("d");

        Assert.Equal(["b", "c", "d"], Names);
        Assert.Equal(["a"], _set.Former);
    }

    [Theory]
    [InlineData("a b")]
    [InlineData("a b b")]
    [InlineData("a d e")]
    [InlineData("a b c d e")]
    public void A_request_that_is_not_one_replacement_has_no_effect(string agents)
    {
        Replicate();

        AssertIgnored(() => Request(agents));
    }

    [Fact]
    public void Only_a_fresh_request_of_an_operator_counts()
    {
        CampaignOwner admin = new("ann", [CampaignOwner.Operators]);

        AssertIgnored(() => Request("a b c", new Requester(new CampaignOwner("bob", []), 5)));
        AssertIgnored(() => Request("a b c", new Requester(admin with { VerificationError = "is unsigned" }, 5)));
        Request("a b c", new Requester(admin, 5));
        AssertIgnored(() => Request("a b d", new Requester(admin, 5)));

        Assert.Equal(["a", "b", "c"], _set.Change.Agents);
    }

    [Fact]
    public void An_agent_cannot_offer_for_another_or_without_being_named()
    {
        Request("a b c");

        AssertIgnored(() => Offer("d"));
        AssertIgnored(() => Report("b", new ReplicaReport { Offer = OfferOf("a") }));
        AssertIgnored(() => Report("d", new ReplicaReport { Problem = "no" }));
        AssertIgnored(() => Apply("a", new LogEntry.ReplicaReported(new byte[] { 0xff, 0xff })));
    }

    [Theory]
    [InlineData("host\"]\n}:7411")]
    [InlineData("$HOME:7411")]
    [InlineData("host")]
    public void An_address_that_could_alter_the_configuration_of_a_server_is_ignored(string endpoint)
    {
        Request("a b c");
        Replica offer = OfferOf("a");
        offer.Endpoint = endpoint;

        AssertIgnored(() => Report("a", new ReplicaReport { Offer = offer }));
    }

    [Fact]
    public void An_agreed_first_change_can_be_requested_again_only_after_it_has_failed()
    {
        Request("a b c");
        Offer("a");
        Offer("b");
        Offer("c");
        AssertIgnored(() => Request("a b d"));

        Report("a", new ReplicaReport { Problem = "no cluster" });
        Assert.Equal("a: no cluster", _set.Change.Problem);
        Assert.Empty(_set.Servers());
        AssertIgnored(() => Complete("a"));

        Request("a b d");
        Assert.Empty(_set.Change.Offers);
    }

    [Fact]
    public void Replayed_entries_do_not_undo_a_saved_set()
    {
        Replicate();
        _now = 100;

        AssertIgnored(() => Request("a b d"));
    }

    [Fact]
    public void Only_another_replica_has_a_lost_one_rebuilt_and_the_new_server_has_a_new_name()
    {
        Replicate();
        long lost = _set.Replicas[2].SinceMicros;
        AssertIgnored(() => Rebuild("c", "c", lost));
        AssertIgnored(() => Rebuild("d", "c", lost));
        AssertIgnored(() => Rebuild("a", "d", lost));

        Rebuild("a", "c", lost);

        AssertIgnored(() => Rebuild("b", "c", lost));
        AssertIgnored(() => Offer("c"));
        Report("c", new ReplicaReport { Offer = new Replica(OfferOf("c")) { IsRebuilt = true } });
        string[] servers = ["a", "b", $"c@{_set.Change.RequestMicros}"];
        Assert.Equal(servers, _set.Servers().Select(ReplicaSets.ServerName));
        Assert.Equal(["a", "b"], Names.Where(_set.Keeps));
        Complete("c");
        Assert.Equal(servers, _set.Replicas.Select(ReplicaSets.ServerName));
        Assert.Equal(Names, servers.Select(ServerNames.AgentOf));
        AssertIgnored(() => Rebuild("b", "c", lost));
    }

    private void Rebuild(string author, string agent, long sinceMicros) => Apply(
        author,
        new LogEntry.ReplicaReported(new ReplicaReport { RequestMicros = sinceMicros, Rebuild = agent }.ToByteArray()));

    private void Replicate()
    {
        Request("a b c");
        Offer("a");
        Offer("b");
        Offer("c");
        Complete("a");
    }

    private void AssertIgnored(Action append)
    {
        ReplicaSet before = _set;
        append();
        Assert.Same(before, _set);
    }

    private void Request(string agents, Requester? requester = null) => Apply(
        "a",
        new LogEntry.ReplicasRequested([.. agents.Split(' ').Select(name => AgentId.Parse(name))])
        {
            Requester = requester ?? Requester.Local,
        });

    private Replica OfferOf(string agent) => new()
    {
        Agent = agent,
        Endpoint = "127.0.0.1:7411",
        ClientPort = 1,
        RoutePort = 2,
        KeyPin = new string('0', 64),
        SinceMicros = _set.Change?.RequestMicros ?? 0,
    };

    private void Plan(string author, params string[] chosen)
    {
        ReplicaPlan plan = new() { Host = OfferOf(author), Standby = OfferOf("b"), Chosen = { chosen } };
        Apply(author, new LogEntry.ReplicaReported(new ReplicaReport { Plan = plan }.ToByteArray()));
    }

    private void Offer(string agent) => Report(agent, new ReplicaReport { Offer = OfferOf(agent) });

    private void Complete(string agent) => Report(agent, new ReplicaReport { Completed = true });

    private void Report(string author, ReplicaReport report)
    {
        report.RequestMicros = _set.Change.RequestMicros;
        Apply(author, new LogEntry.ReplicaReported(report.ToByteArray()));
    }

    private void Apply(string author, LogEntry entry) =>
        _set = _set.Apply(new AgentInput.LogEntryRead(1, AgentId.Parse(author), ++_now, entry));
}
