using System.Globalization;
using Swarm.Agent.Triggers;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Triggers;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Simulation;
using Swarm.UnitTests.Core;
using Xunit;

namespace Swarm.UnitTests.Triggers;

/// <summary>The replicated rules of triggers, their templates and their schedules.</summary>
public sealed class TriggerRuleTests
{
    private static readonly TriggerFile s_file = new("x.tif", 5, 9);

    private readonly LogBuilder _log = new();

    private TriggerRecord Frames => _log.State.Triggers.Find("frames")!;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Careless_firings_under_faults_start_each_campaign_once(ulong seed)
    {
        Simulator run = new(seed, new SimOptions { IsTriggering = true, HasSnapshots = seed > 1 });

        run.Run();

        Assert.NotEqual(0, run.Fired);
    }

    [Fact]
    public void Triggers_continue_across_the_upgrade_to_data_sets()
    {
        SimOptions options = new() { IsTriggering = true, HasSnapshots = true, IsUpgrading = true };
        Simulator run = new(1, options with { Protocol = ProtocolVersion.DataSetTriggers - 1 });

        run.Run();

        Assert.NotEqual(0, run.Fired);
    }

    [Fact]
    public void A_version_is_read_only_from_the_kind_of_entry_that_older_agents_skip()
    {
        Begin(TriggerSamples.Folder);
        TriggerFile versioned = s_file with { Version = Digest.Of([1]), MarkerMark = 3 };
        LogEntry.CampaignSubmitted fired = TriggerSamples.Fire(Frames, versioned);

        LogEntry read = ((DecodedEntry.Complete)LogEntryCodec.Decode(LogEntryCodec.Encode(fired))).Entry;

        Assert.Equal([versioned], ((LogEntry.CampaignSubmitted)read).Firing!.Files);
        Assert.Equal([s_file], TriggerCodec.Read(TriggerCodec.Write(fired), hasVersions: false).Firing!.Files);
    }

    [Theory]
    [InlineData("*.done", "", "*", 1, "without wildcards")]
    [InlineData("done", "", "*/done", 1, "remove the marker's name")]
    [InlineData("", "", "**/*", 1, "give their depth")]
    [InlineData("done", ".a,.b", "*", 1, "leave out --marker or --stem")]
    [InlineData("", ".a", "*", 1, "--stem .hdr,.dat")]
    [InlineData("", ".a,.a", "*", 1, "--stem .hdr,.dat")]
    [InlineData("", ".a, .b", "*", 1, "--stem .hdr,.dat")]
    [InlineData("", ".a,.b", "*", 501, "--batch 500")]
    public void Invalid_data_sets_are_refused_with_the_remedy(
        string marker, string suffixes, string pattern, int batch, string remedy) => Assert.Contains(
        remedy, new DataSetTerms(marker, suffixes, 0).Validate(pattern, batch), StringComparison.Ordinal);

    [Fact]
    public void A_firing_changes_only_the_id_the_metadata_and_the_placeholder()
    {
        Begin(TriggerSamples.Folder with { BatchSize = 2 });
        const string Hostile = "sub/$(rm -rf x) 'a'.tif";
        byte[] entry = LogEntryCodec.Encode(TriggerSamples.Fire(Frames, s_file, new(Hostile, 6, 10)));

        _log.Read("a", ((DecodedEntry.Complete)LogEntryCodec.Decode(entry)).Entry);

        CampaignGraph graph = _log.LastResult.Accepted!.Graph;
        Assert.Equal(("frames-1-00000007", "frames"), (graph.Id.Text, graph.Settings.Metadata["trigger"]));
        Assert.Equal(TriggerSamples.Reader.Arguments, graph.Activities[0].Arguments);
        Assert.Equal(
            [("a://in/x.tif", "incoming/x.tif"), ($"a://in/{Hostile}", $"incoming/{Hostile}")],
            graph.Activities[0].Inputs.Select(input => (input.Ref.ToString(), input.Name)));
    }

    [Theory]
    [InlineData("../secret")]
    [InlineData("/etc/passwd")]
    [InlineData("a/../../b")]
    [InlineData("line\nbreak")]
    [InlineData("%%1.name%%")]
    [InlineData("")]
    public void A_firing_that_names_a_file_outside_the_folder_cannot_be_read(string path)
    {
        Begin(TriggerSamples.Folder);
        LogEntry.CampaignSubmitted fired = TriggerSamples.Fire(Frames, s_file);

        byte[] entry = LogEntryCodec.Encode(fired with { Firing = fired.Firing! with { Files = [new(path, 1, 1)] } });

        Assert.Throws<FormatException>(() => LogEntryCodec.Decode(entry));
    }

    [Fact]
    public void The_state_does_not_grow_with_the_number_of_files()
    {
        Begin(TriggerSamples.Folder with { BatchSize = 10 });

        for (int i = 0; i < 300; i++)
        {
            _log.Read("a", TriggerSamples.Fire(
                Frames, [.. Enumerable.Range(10 * i, 10).Select(k => new TriggerFile($"f{k}", k, (ulong)k))]));
            _log.Read("a", new LogEntry.CampaignCanceled(Frames.Campaigns[^1], ""));
        }

        Assert.Equal((300, 1, 10), (Frames.Fired, Frames.Campaigns.Count, Frames.LastMarks.Count));
    }

    [Fact]
    public void Only_the_owner_or_an_operator_controls_a_trigger_and_no_request_can_be_replayed()
    {
        _log.Found("a");
        (CampaignOwner ann, CampaignOwner bob) = (new("ann", []), new("bob", []));
        LogEntry.TriggerAdded added =
            new(TriggerSamples.Define(TriggerSamples.Folder), ann) { Requester = new(ann, 1) };
        LogEntry.TriggerRequested pause = new("frames", TriggerAction.Pause) { Requester = new(ann, 2) };

        Assert.False(Applies(added with { Requester = new(bob, 1) }));
        Assert.True(Applies(added));
        Assert.False(Applies(pause with { Requester = new(bob, 2) }));
        Assert.True(Applies(pause));
        Assert.True(Applies(pause with { Action = TriggerAction.Resume, Requester = new(ann, 3) }));
        Assert.False(Applies(pause));
        Assert.True(Applies(pause with { Action = TriggerAction.Remove, Requester = new(CampaignOwner.Local, 4) }));
        Assert.False(Applies(added));
    }

    [Fact]
    public void A_folder_outside_the_agents_allow_does_not_fire()
    {
        MemberKey founder = _log.Found("z");
        AllowPolicy allow = new([new AllowRule([AllowRule.AnyUser]) { Data = ["other"] }]);
        Capabilities strict = _log.Settings.Capabilities with { Allow = allow };
        _log.Install([founder], founder, _log.Join("a", strict));
        Assert.True(Applies(TriggerSamples.Add(TriggerSamples.Folder)));

        Assert.False(Applies(TriggerSamples.Fire(Frames, s_file)));
        Assert.Contains("'allow'", _log.LastResult.IgnoreReason, StringComparison.Ordinal);
    }

    [Fact]
    public void Under_protocol_6_a_trigger_does_not_even_move_the_time_of_the_log()
    {
        _log.Found("a", ProtocolVersion.CampaignControls);
        long before = _log.State.BrokerMicros;

        Assert.False(Applies(TriggerSamples.Add(TriggerSamples.Folder)));
        Assert.False(Applies(TriggerSamples.Fire(
            new TriggerRecord(TriggerSamples.Define(TriggerSamples.Folder), CampaignOwner.Local, 0), s_file)));
        Assert.Equal(before, _log.State.BrokerMicros);
    }

    [Fact]
    public void A_template_that_does_not_suit_its_terms_is_refused()
    {
        static string Refusal(TriggerTerms terms, params ActivityInput[] inputs) => Assert.Throws<FormatException>(
            () => TriggerSamples.Define(terms, TriggerSamples.Reader with { Inputs = inputs })).Message;
        (TriggerTerms folder, ActivityInput one) = (TriggerSamples.Folder, ActivityInput.Of(TriggerInputs.One));

        Assert.Contains("no activity reads", Refusal(folder), StringComparison.Ordinal);
        Assert.Contains("only data", Refusal(folder, one with { Executable = true }), StringComparison.Ordinal);
        Assert.Contains("several files", Refusal(folder with { BatchSize = 2 }, one), StringComparison.Ordinal);
        Assert.Contains(
            "needs --watch",
            Refusal(folder with { Folder = null, BatchSize = 0, Cron = "@daily" }, one),
            StringComparison.Ordinal);
        Assert.Contains(
            "outputs of campaigns",
            Refusal(folder with { Folder = (DataRef.At)DataRef.Parse("a://campaigns") }, one),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mention_in_a_command_becomes_the_staged_name()
    {
        Campaign campaign = new("template");
        campaign.Step("one").Run("wc", Trigger.File.As("frame.tif"));
        campaign.Step("all").Run("ls", Trigger.Files);

        CampaignGraph graph = (await campaign.FreezeAsync(CancellationToken.None)).Graph;

        Assert.Equal(["wc", "frame.tif", "ls", "in/incoming"], graph.Activities.SelectMany(one => one.Arguments));
        Assert.Equal([TriggerInputs.One, TriggerInputs.All], TriggerInputs.In(graph).Select(input => input.Ref));
    }

    [Fact]
    public async Task The_body_of_a_dynamic_campaign_can_read_the_new_file()
    {
        Campaign campaign = new("template");
        Activity split = campaign.Step("split").Run("split").Writes("parts");
        campaign.ForEachFile("each", split.Output["parts"], (body, _) => body.Step("use").Run("use", Trigger.File));
        CampaignGraph template = (await campaign.FreezeAsync(CancellationToken.None)).Graph;
        TriggerFiring firing = new(TriggerSamples.Define(TriggerSamples.Folder), 0, 1, 0) { Files = [s_file] };

        CampaignGraph graph = TriggerTemplate.Instantiate(template, firing);

        Assert.Null(TriggerTemplate.Validate(template, TriggerSamples.Folder));
        Assert.Empty(TriggerInputs.In(graph));
        Assert.Contains(
            graph.Activities.SelectMany(one => one.WithBodies()).SelectMany(one => one.Inputs),
            input => input.Ref.ToString() == "a://in/x.tif");
    }

    [Theory]
    [InlineData("30 2 * * *", "2025-01-01T00:00:00Z", "2025-06-10T12:00:00Z", "2025-06-10T02:30:00Z")]
    [InlineData("30 2 * * *", "2025-06-10T02:30:00Z", "2025-06-11T02:29:59Z", null)]
    [InlineData("30 2 * * *", "2025-06-10T02:30:00Z", "2025-06-11T02:30:00Z", "2025-06-11T02:30:00Z")]
    [InlineData("* * * * * *", "2020-01-01T00:00:00Z", "2025-06-10T12:00:07.5Z", "2025-06-10T12:00:07Z")]
    [InlineData("@hourly", "2025-06-10T12:00:00Z", "2025-06-10T11:00:00Z", null)]
    public void Of_the_missed_times_of_a_schedule_only_the_last_is_due(
        string cron, string after, string now, string? due)
    {
        static long Micros(string time) =>
            DateTimeOffset.Parse(time, CultureInfo.InvariantCulture).ToUnixTimeMilliseconds() * 1000;

        Assert.Equal(due is null ? null : Micros(due), new CronSchedule(cron, "").LatestIn(Micros(after), Micros(now)));
    }

    [Theory]
    [InlineData("every day", "")]
    [InlineData("61 * * * *", "")]
    [InlineData("H * * * *", "")]
    [InlineData(" ", "")]
    [InlineData("@daily", "Mars/Olympus")]
    [InlineData("@daily", "../../etc/passwd")]
    public void An_invalid_schedule_is_refused(string cron, string zone) =>
        Assert.Throws<FormatException>(() => new CronSchedule(cron, zone));

    [Theory]
    [InlineData(ProtocolVersion.Waits - 1, true)]
    [InlineData(ProtocolVersion.Waits, false)]
    public void A_retried_campaign_counts_against_the_concurrency(int protocol, bool fires)
    {
        _log.Found("a", protocol);
        Assert.True(Applies(TriggerSamples.Add(TriggerSamples.Folder with { Concurrency = 1, RateCount = 9 })));
        List<CampaignId> ended = [];
        while (ended.Count < 2)
        {
            Assert.True(Applies(TriggerSamples.Fire(Frames, s_file)));
            ended.Add(Frames.Campaigns[^1]);
            Assert.True(Applies(new LogEntry.CampaignCanceled(ended[^1], "")));
        }

        Assert.True(Applies(new LogEntry.CampaignRetried(ended[0], [])));

        Assert.Equal(ended[1], Frames.Campaigns[^1]);
        Assert.Equal(fires, Applies(TriggerSamples.Fire(Frames, s_file)));
    }

    [Theory]
    [InlineData(ProtocolVersion.ExemptWaits, true, TriggerTerms.MaxCount)]
    [InlineData(ProtocolVersion.ExemptWaits, false, 4)]
    [InlineData(ProtocolVersion.ExemptWaits - 1, true, 4)]
    public void Campaigns_that_wait_for_an_absent_agent_fill_only_an_exact_limit(int protocol, bool exempts, int most)
    {
        _log.Found("a", protocol);
        TriggerTerms terms = TriggerSamples.Folder with { Concurrency = 4, ExemptsWaiting = exempts };
        ActivitySpec copy = TriggerSamples.Reader with { Placement = Placement.Parse("archive") };
        Assert.True(Applies(new LogEntry.TriggerAdded(TriggerSamples.Define(terms, copy), CampaignOwner.Local)));

        Assert.Equal(most, Enumerable.Range(0, most + 1).Count(_ => Applies(TriggerSamples.Fire(Frames, s_file))));
    }

    [Fact]
    public void Campaigns_that_can_run_fill_the_default_limit()
    {
        Begin(TriggerSamples.Folder with { Concurrency = 4, ExemptsWaiting = true });

        Assert.Equal(4, Enumerable.Range(0, 5).Count(_ => Applies(TriggerSamples.Fire(Frames, s_file))));
    }

    private void Begin(TriggerTerms terms)
    {
        _log.Found("a");
        Assert.True(Applies(TriggerSamples.Add(terms)));
    }

    private bool Applies(LogEntry entry)
    {
        _log.Read("a", entry);
        return _log.LastResult.IgnoreReason is null;
    }
}
