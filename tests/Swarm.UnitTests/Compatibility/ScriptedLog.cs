using Google.Protobuf;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Sites;
using Swarm.Core.State.Triggers;
using Swarm.Core.Topology;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.UnitTests.Core;
using Swarm.UnitTests.Core.Status;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Compatibility;

/// <summary>
/// A log with the state that simulations lack, or have only with equal values. Neighbouring fields all differ, so that
/// two that change places in a snapshot change its bytes.
/// </summary>
internal sealed class ScriptedLog
{
    private const long DayMicros = 86_400_000_000;

    private static readonly CampaignOwner s_ann = new("ann", ["beam", CampaignOwner.Operators]) { Proof = Proof(1) };

    private static readonly Capabilities s_offer =
        new(["noop", "shell"], ["gpu"], ["alias"], new Resources(64_000, 9L << 30, 3), 1_300)
        {
            Allow = new AllowPolicy(
            [
                new(["bob"])
                {
                    Plugins = ["shell"], Executables = ["/bin/true"], Data = ["raw"],
                    MilliCores = 2_500, MemoryBytes = 5 << 20, MaxMicros = 6_000_000, KeptBytes = 7_000,
                },
                new([AllowRule.AnyUser]),
            ]),
            EndsMicros = 1_800_000_000_000_000,
            Pilots = new PilotOffer(["noop"], new Resources(8_000, 2L << 30, 1), 3_600_000_000),
        };

    private readonly LogBuilder _log = new();
    private readonly MemberKey _a;
    private readonly MemberKey _b;

    private ScriptedLog(int protocol)
    {
        _a = _log.Found("a", protocol);
        _b = _log.Join("b", s_offer);
        _log.Install([_a], _a, _b);
    }

    private long Now => _log.State.BrokerMicros;

    private Requester Ann => new(s_ann, Now - 17);

    internal static IReadOnlyList<AgentInput.LogEntryRead> Of(int protocol)
    {
        ScriptedLog script = new(protocol);
        script.AddCampaigns();
        script.AddTriggers();
        if (protocol >= ProtocolVersion.DataSetTriggers)
        {
            script.AddDataSets();
        }

        if (protocol >= ProtocolVersion.Federation)
        {
            script.AddPolicies();
            script.AddSites();
        }

        if (protocol >= ProtocolVersion.LostOutputs)
        {
            script.AddLoss();
        }

        if (protocol >= ProtocolVersion.Pipelines)
        {
            script.AddPipeline();
        }

        if (protocol >= ProtocolVersion.Retention)
        {
            script.AddRetention();
        }

        if (protocol >= ProtocolVersion.ContinuedDelegations)
        {
            script.AddContinuation();
        }

        if (protocol >= ProtocolVersion.Workers)
        {
            script.AddWorkers();
        }

        if (protocol >= ProtocolVersion.Leases)
        {
            script.AddLease();
            script.AddWaits();
        }

        if (protocol >= ProtocolVersion.TypedStatus)
        {
            script.AddFacts();
        }

        if (protocol >= ProtocolVersion.KeptRuns)
        {
            script.AddKeptRun();
        }

        if (protocol >= ProtocolVersion.InputSizes)
        {
            script.AddSizes();
        }

        script.AddMembership();
        if (protocol >= ProtocolVersion.Takeover)
        {
            script.AddTakeover();
        }

        return script._log.Log;
    }

    private static OwnerProof Proof(byte seed) =>
        new([new byte[] { seed, 2, 3 }], Enumerable.Repeat(seed, 64).ToArray());

    private static Digest DigestOf(int seed) => Digest.Of([(byte)seed]);

    private static OutputManifest Files(int seed) => OutputManifest.Of(
    [
        new OutputFile("x", 1_000 + seed, DigestOf(seed), true) { WriteOrder = 2 },
        new OutputFile("y", 0, Digest.Of([]), false) { IsDirectory = true },
    ]);

    private static RunFigures Figures(int seed) => new(11 + seed, 2_200 + seed, 330_000 + seed, 44_000 + seed)
    {
        Usage = new ProgramUsage(55_000 + seed, 6_600_000 + seed, 770 + seed, 8_800 + seed),
        Environment = seed % 2 == 0 ? "" : $"modules: tool/{seed}",
    };

    private static ActivitySpec Step(string name, params string[] reads) => new()
    {
        Name = name,
        Plugin = "noop",
        Outputs = [new DataRef.Relative("x")],
        Inputs = [.. reads.Select(producer => new ActivityInput(new DataRef.Output(producer, "x"), producer))],
        Resources = new Resources(1_500, 3 << 20, 1),
    };

    private void AddCampaigns()
    {
        ActivitySpec fit = Step("fit", "first") with
        {
            Retries = 2,
            RetryPolicy = new RetryPolicy(150, 200, TimeSpan.FromSeconds(7)),
            TimeLimit = TimeSpan.FromHours(1),
            Checkpoint = new CheckpointPolicy(["state"]),
            Limits = [new("licences", 1)],
        };
        ActivitySpec[] steps =
        [
            Step("first") with { IsRepeatable = true, Placement = new(Tag: "gpu") }, fit, Step("second"),
            Step("third"), Step("fourth"), Step("stop-1"), Step("stop-2"), Step("skip-1", "fit"),
            Step("skip-2", "fit"), Step("skip-3", "stop-1"),
        ];
        CampaignRecord campaign = Submit("study", null, steps);
        foreach (int index in (int[])[0, 2, 3, 4])
        {
            Succeed(campaign, index);
        }

        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, 1, _b);
        foreach (int seed in (int[])[20, 21])
        {
            SavedCheckpoint saved = new(Files(seed), DigestOf(seed + 2));
            RunReport report = new(activity, attempt, ActivityState.Running, "job 7") { Checkpoint = saved };
            Append("b", new LogEntry.Running(_b, [report]));
        }

        TakeSnapshot();
        _log.End((activity, attempt), _b, new ActivityOutcome.Failed(ErrorCode.TimedOut, "too slow", Figures(9)));
        Append("a", new LogEntry.ActivitiesCanceled(campaign.Graph.Id, [5, 6], "not needed") { Requester = Ann });
        TakeSnapshot();
        _log.Run(campaign.Graph, 1, _b, new ActivityOutcome.Failed(ErrorCode.BadReference, "no input", Figures(8)));

        CampaignRecord resumed = Submit("again", campaign.Graph.Id, [steps[0], Step("other", "first")]);
        TakeSnapshot();
        (ActivityId, Attempt) check = (new(resumed.Graph.Id, 0), resumed.Activities[0].Attempt);
        _log.End(check, _b, new ActivityOutcome.Succeeded(Files(0), Figures(7)));
        TakeSnapshot();
        Succeed(resumed, 1);
        TakeSnapshot();
        Append("a", new LogEntry.CampaignDeleted(resumed.Graph.Id) { Requester = Ann });
    }

    private void AddRetention()
    {
        CampaignRecord pinned = Submit("pinned", null, [Step("only")]);
        Succeed(pinned, 0);
        Append("a", new LogEntry.CampaignPinned(pinned.Graph.Id, true) { Requester = Ann });
        Append("a", new LogEntry.RetentionChanged(new(DayMicros, 3, 2)) { Requester = Ann });
        Append("a", new LogEntry.RetentionDue());
        TakeSnapshot();
    }

    private void AddTriggers()
    {
        TriggerTerms files = new("files", Now + DayMicros, 5, 40, 50_000_000)
        {
            Folder = (DataRef.At)DataRef.Parse("a://in"),
            Pattern = "*.tif",
            BatchSize = 6,
            BatchWaitMicros = 7_000_000,
            SettleMicros = 800_000,
            TakesExisting = true,
        };
        TriggerTerms nightly = new("nightly", Now + DayMicros, 2, 30, 60_000_000)
        {
            Cron = "0 3 * * *",
            TimeZone = "Europe/Zurich",
        };
        ActivitySpec reader = Step("read") with { Inputs = [new ActivityInput(TriggerInputs.All, "incoming")] };
        CampaignGraph template = AddTrigger(files, reader);
        AddTrigger(nightly, Step("clean"));
        AddTrigger(nightly with { Name = "removed" }, Step("clean"));
        for (int number = 1; number <= 4; number++)
        {
            // The third firing begins a new period of the rate.
            _log.Wait(number == 3 ? files.RateMicros : 0);
            TriggerRecord trigger = _log.State.Triggers.Find("files")!;
            TriggerFiring firing = new(trigger.Definition, trigger.AddedMicros, number, 77)
            {
                Files = [new TriggerFile($"{number}.tif", (Now * 1000) + 5, 900 + (ulong)number)],
            };
            CampaignGraph graph = TriggerTemplate.Instantiate(template, firing);
            Append("a", new LogEntry.CampaignSubmitted(graph, trigger.Definition.Digest)
            {
                Owner = s_ann,
                Firing = firing,
            });
        }

        Append("a", new LogEntry.TriggerRequested("nightly", TriggerAction.Pause) { Requester = Ann });
        Append("a", new LogEntry.TriggerRequested("nightly", TriggerAction.Resume) { Requester = Ann });
        Append("a", new LogEntry.TriggerRequested("nightly", TriggerAction.Pause) { Requester = Ann });
        Append("a", new LogEntry.TriggerRequested("removed", TriggerAction.Remove) { Requester = Ann });
        TakeSnapshot();
    }

    private void AddDataSets()
    {
        TriggerTerms runs = Triggers.TriggerSamples.Folder with { Name = "runs", Sets = new("done", "", 9_000_000) };
        AddTrigger(runs, Triggers.TriggerSamples.Reader);
        AddTrigger(runs with { Name = "pairs", Sets = new("", ".hdr,.dat", 1) }, Triggers.TriggerSamples.Reader);
        TriggerDefinition updated = Triggers.TriggerSamples.Define(runs with { Concurrency = 3 });
        Append("a", new LogEntry.TriggerUpdated(updated, s_ann) { Requester = Ann });
        TriggerFile folder = new("run-1", (Now * 1000) + 5, 910) { Version = DigestOf(31), MarkerMark = 911 };
        Append("a", Triggers.TriggerSamples.Fire(_log.State.Triggers.Find("runs")!, folder));
        if (_log.State.Views.Protocol >= ProtocolVersion.UnseenWriters)
        {
            AddTrigger(runs with { Name = "remote", UnseenSettleMicros = 77 }, Triggers.TriggerSamples.Reader);
            TriggerFile whole = folder with { Version = DigestOf(32) };
            Append("a", Triggers.TriggerSamples.Fire(_log.State.Triggers.Find("runs")!, whole));
        }

        TakeSnapshot();
    }

    private CampaignGraph AddTrigger(TriggerTerms terms, ActivitySpec activity)
    {
        CampaignGraph template = CampaignGraph.Create(
            CampaignId.Parse("template"),
            "measure",
            [activity with { Inputs = [.. activity.Inputs, ActivityInput.Of(DataRef.Parse("run.sh"))] }],
            [new CarriedFile("run.sh", 123, DigestOf(30), true)]);
        V1.TriggerDefinition wire = new()
        {
            Campaign = ByteString.CopyFrom(CampaignCodec.Encode(template).Span),
            Terms = TriggerCodec.Write(terms),
        };
        Append("a", new LogEntry.TriggerAdded(TriggerCodec.Decode(wire.ToByteArray()).Definition, s_ann)
        {
            Requester = Ann,
        });
        return template;
    }

    private void AddPolicies()
    {
        PolicySettings advised = new("llm")
        {
            Weights = new ObjectiveWeights(100, 200, 300, 400, 500),
            Objectives = "short jobs first",
            Adviser = _b.Agent,
            CallsPerHour = 90,
        };
        Append("a", new LogEntry.PolicyChanged(advised) { Requester = Ann });
        ulong revision = _log.State.SharedPolicy.Revision;
        Advice advice = new(new ActivityId(CampaignId.Parse("waiting"), 4), AdviceAction.Delay, "it is long");
        Append("b", new LogEntry.QueueAdvised(revision, [advice], ""));
        Append("b", new LogEntry.QueueAdvised(revision, [advice, advice, advice], ""));
        TakeSnapshot();
        Append("b", new LogEntry.QueueAdvised(revision, [], "no answer"));
        TakeSnapshot();

        Append("a", new LogEntry.PolicyChanged(new PolicySettings("bandit")) { Requester = Ann });
        CampaignRecord campaign = Submit("learned", null, [Step("try-1"), Step("try-2"), Step("try-3"), Step("try-4")]);
        Succeed(campaign, 0);
        Succeed(campaign, 1);
        _log.Run(campaign.Graph, 2, _b, new ActivityOutcome.Failed(ErrorCode.BadReference, "no input", Figures(6)));
        _log.Assign(campaign.Graph, 3, _b);
        TakeSnapshot();
    }

    private void AddSites()
    {
        OwnerProof proof = Proof(9);
        SiteTrust trust = new("the trust list", 12, [Digest.Of(proof.Certificates[0].Span)]);
        RequestSite(V1.SiteOrder.Types.Verb.Invite, "guest", DigestOf(40), null);
        RequestSite(V1.SiteOrder.Types.Verb.Link, "hpc", trust.Authority, trust);
        Append("b", new LogEntry.SiteReported("hpc", SiteEvent.Connected)
        {
            Load = new SiteLoad(3_000, 24_000, 5_000_000),
            Offer = new SiteOffer([(AgentId.Parse("node"), s_offer)], 16_000, ["node.example:7400"]),
        });

        CampaignRecord campaign = Submit("across", null, [Step("here"), Step("there")]);
        ActivityId activity = new(campaign.Graph.Id, 1);
        Append("b", new LogEntry.Delegated("hpc", [(activity, campaign.Activities[1].Attempt)]));
        CampaignId hosted = Delegation.IdOf("hpc", DigestOf(41), _a, activity, default);
        CampaignGraph graph = CampaignGraph.Create(hosted, "guest", [Step("work")], []);
        bool isConfined = _log.State.Views.Protocol >= ProtocolVersion.SandboxedGuests;
        Append("b", new LogEntry.CampaignSubmitted(graph, DigestOf(42))
        {
            Owner = CampaignOwner.Remote("bob", "hpc", isConfined) with { Proof = proof },
        });
        TakeSnapshot();
        Append("b", new LogEntry.SiteReported("hpc", SiteEvent.Lost));
    }

    private void AddContinuation()
    {
        SiteOffer offer = _log.State.Sites.Find("hpc")!.Offer with { Protocol = 17, IsHourUsedUp = true };
        Append("b", new LogEntry.SiteReported("hpc", SiteEvent.Connected) { Offer = offer });
        ActivityId activity = new(Submit("home", null, [Step("far")]).Graph.Id, 0);
        Append("b", new LogEntry.Delegated("hpc", [(activity, Attempt.First)]));
        RunResult result = new(activity, Attempt.First, new ActivityOutcome.Succeeded(Files(5), Figures(5)))
        {
            Provenance = new([], DigestOf(43)) { IsAtHome = true },
        };
        Append("b", new LogEntry.DelegationsReported("hpc", [], [result]));
        CampaignId hosted = Delegation.IdOf("hpc", DigestOf(44), _a, activity, default);
        ActivitySpec work = Step("work") with { Delegated = new(activity, new Attempt(3)) };
        Append("b", new LogEntry.CampaignSubmitted(CampaignGraph.Create(hosted, "guest", [work], []), DigestOf(45))
        {
            Owner = CampaignOwner.Remote("bob", "hpc") with { Proof = Proof(9) },
        });
        Append("b", new LogEntry.HostingCanceled("hpc", [hosted]));
        TakeSnapshot();
        Append("b", new LogEntry.HostingReleased("hpc", [hosted]));
        TakeSnapshot();
    }

    private void AddWorkers()
    {
        WorkerShape[] shapes =
        [
            new("cpu", new Resources(4000, 5 << 20, 6)) { Owner = "ann", IsShared = true, LifetimeMicros = 7 },
            new("cloud", new Resources(8000)) { GetsSecrets = true },
        ];
        Append("b", new LogEntry.WorkersOffered(_b.Incarnation, new(shapes, new Resources(9000, 10 << 20, 11), true)));
        TakeSnapshot();
        if (_log.State.Views.Protocol >= ProtocolVersion.WorkerGroups)
        {
            WorkerOffer shrunk = new(shapes[..1], new Resources(0), true) { Problems = [new("cpu", "refused")] };
            Append("b", new LogEntry.WorkersOffered(_b.Incarnation, shrunk));
            TakeSnapshot();
        }
    }

    private void RequestSite(V1.SiteOrder.Types.Verb verb, string site, Digest pin, SiteTrust? trust)
    {
        V1.SiteOrder wire = new()
        {
            Verb = verb,
            Site = site,
            OwnName = "lab",
            Pin = ModelCodec.Encode(pin),
            ExpiresMicros = Now + DayMicros,
            Terms = SiteCodec.Write(new SiteTerms(4_000, 250, 9_000_000_000, 1_800_000_000)),
            Addresses = { $"{site}.example:7400" },
        };
        Append("a", new LogEntry.SiteRequested(SiteCodec.ReadRequest(wire.ToByteArray()), trust) { Requester = Ann });
    }

    private void AddLoss()
    {
        CampaignRecord campaign = Submit("awaited", null, [Step("idle"), Step("long"), Step("reader", "long")]);
        _log.Run(campaign.Graph, 1, _b, new ActivityOutcome.Succeeded(Files(1), new RunFigures(RunMicros: DayMicros)));
        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, 2, _b);
        RunResult result = new(activity, attempt, new ActivityOutcome.Released(ErrorCode.InputMissing, "no answer", 1))
        {
            Lost = [new LostOutput(1, Attempt.First, IsDenied: false)],
        };
        Append("b", new LogEntry.Finished(_b, [result]));
        Assert.NotNull(_log.State.Ledger.WaitOf(campaign, 2));
        TakeSnapshot();
    }

    // A campaign that has grown is encoded again in each snapshot.
    private void AddPipeline()
    {
        ActivitySpec align = Step("align", "list") with
        {
            Step = "mapping",
            Results = [new SavedOutput("x", "%%1.key%%/reads.bam")],
            IsForced = true,
        };
        Expansion lines = new(ExpansionKind.EachLine, "each")
        {
            Body = new([align], [new(new DataRef.Output("align", ""), "%%1.key%%") { IsIfCompleted = true }]),
            KeyColumn = 1,
        };
        Expansion files = new(ExpansionKind.EachFile, "later") { Body = new([Step("read")], []), Pattern = "*.fq" };
        ActivitySpec[] steps =
        [
            Step("list"),
            .. lines.ToActivities(new ActivitySpec { Name = "each", Plugin = "" }, new DataRef.Output("list", "x")),
            .. files.ToActivities(new ActivitySpec { Name = "later", Plugin = "" }, new DataRef.Output("each", "")),
        ];
        LaunchRecord launch = new()
        {
            CommandLine = "swarm campaign run pipeline.cs",
            Parameters = new Dictionary<string, string> { ["sheet"] = "samples.csv", ["depth"] = "30" },
            Sources = new Dictionary<string, string> { ["pipeline.cs"] = "// the source" },
        };
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse("pipeline"), "the pipeline", steps, [], new CampaignSettings { Launch = launch });
        Append("a", new LogEntry.CampaignSubmitted(graph, DigestOf(60)) { Owner = s_ann });
        CampaignRecord campaign = _log.State.Ledger.Find(graph.Id)!;
        Succeed(campaign, 0);
        (ActivityId generator, Attempt attempt) = _log.Assign(graph, 1, _a);
        RunResult result = new(generator, attempt, new ActivityOutcome.Succeeded(OutputManifest.Empty, Figures(1)))
        {
            Expansion = new ExpansionResult(["1 good", "2 bad/one"]),
        };
        Append("a", new LogEntry.Finished(_a, [result]));
        Succeed(campaign, 5);
        _log.Run(graph, 6, _b, new ActivityOutcome.Failed(ErrorCode.BadReference, "damaged", Figures(5)));
        _log.Run(graph, 2, _a, new ActivityOutcome.Succeeded(Files(2), Figures(2)));
        Append("a", new LogEntry.CampaignRetried(graph.Id, []) { Requester = Ann });
        Assert.True(MissingInputs.IsMissing(campaign, 2, 6));
        TakeSnapshot();
        _log.Run(graph, 6, _b, new ActivityOutcome.Succeeded(Files(6), Figures(6) with { Environment = "bwa=0.7" }));
        TakeSnapshot();
    }

    private void AddLease()
    {
        MemberKey away = _log.Join("away", s_offer);
        _log.Install([_a, _b], _a, away, _b);
        CampaignRecord campaign = Submit("leased", null, [Step("long") with { Lease = TimeSpan.FromHours(7) }]);
        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, 0, away);
        Append("away", new LogEntry.Running(away, [new(activity, attempt, ActivityState.StagingIn)]));
        Append("away", new LogEntry.Running(away, [new(activity, attempt, ActivityState.Running, "job 8")]));
        Append("away", new LogEntry.Leaving(away.Incarnation) { IsRestart = true });
        _log.Install([_a, away, _b], _a, _b);
        TakeSnapshot();
    }

    private void AddKeptRun()
    {
        MemberKey late = _log.Join("late", s_offer);
        _log.Install([_a, _b], _a, _b, late);
        CampaignRecord campaign = Submit("kept", null, [Step("long") with { Lease = TimeSpan.Zero }]);
        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, 0, late);
        Append("late", new LogEntry.Running(late, [new(activity, attempt, ActivityState.Running)]));
        _log.Install([_a, _b, late], _a, _b);
        TakeSnapshot();
        late = _log.Join("late", s_offer);
        _log.Install([_a, _b], _a, _b, late);
        Assert.Equal(ActivityState.Assigned, campaign.Activities[0].State);
        TakeSnapshot();
        _log.Install([_a, _b, late], _a, _b);
    }

    private void AddWaits()
    {
        ActivitySpec fetch = Step("fetch") with { Placement = Placement.Parse("b"), WaitLimit = TimeSpan.FromDays(9) };
        CampaignGraph graph = Submit("waits", null, [fetch, Step("timed") with { ExpectedTime = new(0, 0, 5) }]).Graph;
        (ActivityId, Attempt) timed = _log.Assign(graph, 1, _b);
        _log.Wait(7_000_000);
        _log.End(timed, _b, new ActivityOutcome.Succeeded(Files(3), Figures(3)));
        _log.Run(graph, 0, _b, new ActivityOutcome.Released(ErrorCode.TransferFailed, "busy")
        {
            Outage = Outage.BusyServer with { Name = "https://archive" },
        });
        Assert.True(_log.State.Ledger.Outages.Find(new ActivityId(graph.Id, 0))?.IsHeld);
        TakeSnapshot();
    }

    private void AddSizes()
    {
        ActivitySpec sized = Step("sized") with
        {
            Inputs = [ActivityInput.Of(DataRef.Parse("https://archive/reads"))],
            Resources = new Resources(1000, 1 << 30),
            TimeLimit = TimeSpan.FromHours(1),
            Automatic = AutomaticLimits.Both,
        };
        RunFigures figures = Figures(5) with { InputBytes = 61, Granted = new(62, 63) };
        _log.Run(Submit("measured", null, [sized]).Graph, 0, _b, new ActivityOutcome.Succeeded(Files(3), figures));
        CampaignRecord next = Submit("automatic", null, [sized]);
        _log.Run(next.Graph, 0, _b, new ActivityOutcome.Failed(ErrorCode.OutOfMemory, "killed", figures));
        CampaignRecord last = Submit("stopped", null, [sized]);
        _log.Run(last.Graph, 0, _b, new ActivityOutcome.Failed(ErrorCode.TimedOut, "stopped", figures));
        Assert.True(next.Sizes.IsFixed(0) && last.Sizes.IsFixed(0));
        TakeSnapshot();
    }

    private void AddFacts()
    {
        CampaignGraph graph = Submit("typed", null, [Step("noted"), Step("failed")]).Graph;
        (ActivityId activity, Attempt attempt) = _log.Assign(graph, 0, _b);
        StatusNote note = new("awaited", SampleFacts.All with { IsOfPart = false, AreLeftoversKept = false });
        Append("b", new LogEntry.Running(_b, [new(activity, attempt, ActivityState.Running, note)]));
        _log.Run(graph, 1, _b, new ActivityOutcome.Failed(ErrorCode.BadReference, "edited", Figures(2))
        {
            Facts = SampleFacts.All with { HasSavedCheckpoint = false },
        });
        WorkerOffer offer = new([], new Resources(0), true) { Problems = [new("cpu", "held", IsSuspended: true)] };
        Append("b", new LogEntry.WorkersOffered(_b.Incarnation, offer));

        // Only the holder's first report counts.
        CampaignGraph canceled = Submit("canceled", null, [Step("long")]).Graph;
        (activity, attempt) = _log.Assign(canceled, 0, _b);
        Append("a", new LogEntry.CampaignCanceled(canceled.Id, "too long") { Requester = Ann });
        foreach ((MemberKey author, int seed) in ((MemberKey, int)[])[(_a, 10), (_b, 11), (_b, 12)])
        {
            RunReport usage = new(activity, attempt, ActivityState.Running) { Used = Figures(seed) };
            Append(author.Agent.Text, new LogEntry.Running(author, [usage]));
        }

        TakeSnapshot();
    }

    private void AddMembership()
    {
        (MemberKey c, MemberKey d, MemberKey e) = (_log.Join("c"), _log.Join("d"), _log.Join("e"));
        _log.Install([_a, _b], _a, _b, c, d, e);
        AddRings();
        ExceedShareAs(e);

        // The founder is restarted with the latest version while it holds an attempt.
        _log.Assign(Submit("lost", null, [Step("idle"), Step("held")]).Graph, 1, _a);
        _log.Install([_b, c, d, e], _log.Join("a"), _b, c, d, e);
        Assert.True(_log.LastResult.IsViewNew);
        Slot slot = new(_log.State.View.Epoch, 0, 23);
        SignedVote Vote(int batch) =>
            LogBuilder.Sign(new(slot, 5, VotePhase.Commit, DigestOf(batch), c, default), _log.State.Views.Swarm);
        Append("a", new LogEntry.MemberBanned(new EquivocationProof(Vote(50), Vote(51))));
        Append("a", new LogEntry.MemberEvicted(d.Agent, "it is retired") { Requester = Ann });
        Append("e", new LogEntry.Leaving(e.Incarnation));
        Append("a", new LogEntry.LossClaimed(slot.Epoch, [_b.Agent, c.Agent]));
        TakeSnapshot();
        Append("a", new LogEntry.MemberCleared(c.Agent) { Requester = Ann });
        TakeSnapshot();
    }

    private void AddTakeover()
    {
        MemberView view = _log.State.View;
        Member joiner = _log.State.Views.Roster.Find(_log.Join("f").Agent)!;
        Append("f", new LogEntry.LossClaimed(view.Epoch, [.. view.Members.Select(member => member.Agent)]));
        ulong claim = _log.State.AppliedSequence;
        TakeSnapshot();
        _log.Wait(_log.State.Limits.LossWaitMicros);
        Append("f", new LogEntry.ViewInstalled(MemberView.Of(view.Epoch + 1, [joiner], []), [], claim));
        Append("f", new LogEntry.SnapshotRequested(_log.State.Snapshots.Last));
    }

    private void AddRings()
    {
        MemberView view = _log.State.View;
        int count = RingSet.DefaultCount(view.Members.Count);
        RingProposal rings = new(view.Epoch, [.. Enumerable.Repeat((int[])[0, 2, 4, 1, 3], count)], 900)
        {
            Bound = 700,
            Latencies = [.. Enumerable.Repeat((int[])[100, 200, 300, 400, 500], count)],
        };
        Digest digest = rings.DigestIn(_log.State.Views.Swarm);
        Append("a", new LogEntry.RingsInstalled(
            rings, [.. view.Members.Select(member => new RingVote(view.Epoch, digest, member.Key, new byte[64]))]));
    }

    private void ExceedShareAs(MemberKey proposer)
    {
        ActivitySpec[] steps =
            [.. Enumerable.Range(0, 26).Select(i => new ActivitySpec { Name = $"s{i}", Plugin = "noop" })];
        CampaignGraph graph = Submit("greedy", null, steps).Graph;
        _log.Assign(graph, 0, _b);
        _log.Assign(graph, 1, _b);
        BatchItem[] rest =
            [.. Enumerable.Range(2, 24).Select(i => new BatchItem(new(graph.Id, i), Attempt.First, proposer))];
        _log.Decide(new Batch(rest) { Proposer = proposer });
        Assert.NotNull(_log.LastResult.ShareExceeded);
    }

    private CampaignRecord Submit(string id, CampaignId? resumes, ActivitySpec[] activities)
    {
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse(id), $"the {id}", activities, [], new CampaignSettings { ResumeFrom = resumes });
        Append("a", new LogEntry.CampaignSubmitted(graph, DigestOf(id[0])) { Owner = s_ann });
        return _log.State.Ledger.Find(graph.Id)!;
    }

    private void Succeed(CampaignRecord campaign, int index)
    {
        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, index, _b);
        ActivityOutcome outcome = new ActivityOutcome.Succeeded(Files(index), Figures(index)) { Warning = $"w{index}" };
        RunResult result = new(activity, attempt, outcome)
        {
            Provenance = new Provenance([DigestOf(10)], DigestOf(11)),
        };
        Append("b", new LogEntry.Finished(_b, [result]));
    }

    private void TakeSnapshot() => Append("a", new LogEntry.SnapshotRequested(_log.State.Snapshots.Last));

    private void Append(string author, LogEntry entry)
    {
        _log.Read(author, entry);
        Assert.Null(_log.LastResult.IgnoreReason);
    }
}
