using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.World;

/// <summary>
/// Opens the campaigns of a simulation, and plays their programs: on a laptop, where they are killed and started again,
/// or as an activity. A replaced run goes on for a while, and a host tries to exceed its bounds.
/// </summary>
internal sealed class SimSteering(SimWorld world, Rng rng, bool hasServices)
{
    internal const int Rounds = 6;
    internal const string Program = "program";
    internal const string Secret = "declared";

    private const long PaceMicros = 150_000;
    private const int TriesWhenReplaced = 4;

    private static readonly Requester s_operator = new(new CampaignOwner("other", [CampaignOwner.Operators]), 0);

    private readonly Dictionary<CampaignId, Seen> _campaigns = [];
    private long _writers;

    private int MostAdded => 40 + (hasServices ? SimServiceSteps.Count : 0);

    /// <summary>A drawn campaign that stays open, mostly with a hook of its end.</summary>
    internal LogEntry.CampaignSubmitted AddTo(LogEntry.CampaignSubmitted campaign)
    {
        CampaignGraph graph = campaign.Graph;
        bool isHosted = rng.Below(2) == 0;
        _campaigns[graph.Id] = new(graph.Activities[0].Name, isHosted, Fails: rng.Below(6) == 0, rng.Below(5) == 0)
        {
            Recovery = hasServices ? (ServiceRecovery)rng.Below(3) : null,
        };
        string[] plugins = hasServices ? ["noop", FunctionCalls.Plugin] : ["noop"];
        ActivitySpec program = Step(Program) with
        {
            Steers = new(new() { Plugins = plugins, MaxActivities = graph.Activities.Count + MostAdded }, [Secret]),
            Retries = 0,
            ExpectedTime = TimeSpan.FromSeconds(3 + rng.Below(12)),
            TimeLimit = TimeSpan.FromSeconds(60),
            Resources = new(1),
        };
        ActivitySpec[] specs = [.. graph.Activities];
        specs = rng.Below(3) > 0 ? [.. specs, Step("closing") with { Hook = new(HookEvent.End) }] : specs;
        specs = isHosted ? [.. specs, program] : specs;
        return campaign with
        {
            Graph = CampaignGraph.Create(graph.Id, graph.Name, specs, [], graph.Settings with { IsOpen = true }),
        };
    }

    /// <summary>The steps of a round, which depend on how the last one has ended.</summary>
    internal static ActivitySpec[] StepsOf(int round, string first, bool hasLastFailed) =>
    [
        Step($"measure{round}", hasLastFailed ? [] : [round == 1 ? first : $"choose{round - 1}"]),
        Step($"bad{round}") with { Retries = 0 },
        Step($"choose{round}", round % 3 == 0 ? $"bad{round}" : $"measure{round}"),
        Step($"spare{round}") with { ExpectedTime = TimeSpan.FromSeconds(3) },
        Step($"rest{round}", $"measure{round}") with { Pause = new(round * 700_000, 0) },
        Step($"ablate{round}", $"rest{round}") with
        {
            StartsOnce = true,
            Retries = 0,
            Lease = TimeSpan.FromSeconds(round - 1),
            ExpectedTime = TimeSpan.FromSeconds(2),
        },
    ];

    /// <summary>Starts the program of an attempt. It does not notice the end of that attempt.</summary>
    internal void OnStarted(SimAgent agent, RunOrder order)
    {
        if (order.Spec.Steers is not null)
        {
            Start(order.Activity.Campaign, agent, order.Attempt);
        }
    }

    /// <summary>A result as the steps of a program give it. A program that is not done was killed or moved.</summary>
    internal RunResult Complete(RunOrder order, RunResult result) =>
        result.Outcome is not ActivityOutcome.Succeeded ? result
        : order.Spec.Name.StartsWith("bad", StringComparison.Ordinal)
            ? result with { Outcome = new ActivityOutcome.Failed(ErrorCode.BadReference, "no file", RunFigures.None) }
        : order.Spec.Steers is not null && _campaigns[order.Activity.Campaign].Progress.IsOpen
            ? result with
            {
                Outcome = rng.Below(2) == 0 ? new ActivityOutcome.Failed(ErrorCode.Signal, "killed", RunFigures.None)
                    : new ActivityOutcome.Released(ErrorCode.Draining, "its agent is draining"),
            }
        : result;

    /// <summary>Follows the log, as a program's watch does.</summary>
    internal void OnEntry(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        foreach ((CampaignId id, Seen seen) in _campaigns)
        {
            if (queries.HeaderOf(id) is not { } header)
            {
                continue;
            }

            bool isNew = seen.Progress == default && header.Program.IsOpen;
            if (header.Program is { IsInSwarm: true, State: ProgramState.Absent } && seen.Progress != header.Program)
            {
                world.Clock.After(PaceMicros, () => GiveUp(id));
            }

            (seen.Progress, seen.Size) = (header.Program, header.Activities);
            foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(one => one.Change)
                .Where(one => one.Campaign == id && one.Activity >= 0 && one.State.IsFinal()))
            {
                CampaignQueries campaign = queries.Find(id)!;
                if (campaign.Activity(change.Activity).Attempt == change.Attempt)
                {
                    seen.Ends.TryAdd(campaign.Graph.Activities[change.Activity].Name, change.State);
                }
            }

            seen.Rounds += entry.Event is LogEntry.CampaignAppended { Append.Activities.Count: > 0 } appended
                && appended.Append.Campaign == id && !events.Any(one => one is AgentEvent.EntryIgnored) ? 1 : 0;
            if (isNew && !seen.IsHosted)
            {
                Start(id, null, null);
            }
        }
    }

    internal static ActivitySpec Step(string name, params string[] reads) => new()
    {
        Name = name,
        Plugin = "noop",
        After = reads,
        Outputs = [new DataRef.Relative("x")],
        Retries = 1000,
        ExpectedTime = TimeSpan.FromMilliseconds(100),
        TimeLimit = TimeSpan.FromSeconds(5),
    };

    // Null while the program waits. It awaits each choice, and each bad step unless it is careless.
    private static CampaignAppend? Next(Seen seen, CampaignAppend empty)
    {
        string[] bad = [.. Enumerable.Range(1, seen.IsCareless ? 0 : seen.Rounds).Select(round => $"bad{round}")];
        string[] awaited = [.. bad, seen.First, .. Enumerable.Range(1, seen.Rounds).Select(round => $"choose{round}")];
        return !awaited.All(seen.Ends.ContainsKey) ? null
            : seen.Rounds < Rounds ? empty with
            {
                Activities =
                [
                    .. StepsOf(seen.Rounds + 1, seen.First, seen.Ends[awaited[^1]] != ActivityState.Completed),
                    .. seen.Recovery is { } recovery ? SimServiceSteps.Of(seen.Rounds + 1, recovery) : [],
                ],
                Canceled = seen.Rounds % 2 == 1 ? [$"spare{seen.Rounds}", $"spare{seen.Rounds + 1}"] : [],
            }
            : empty with
            {
                State = seen.Fails ? ProgramState.Failed : ProgramState.Completed,
                Handled = [.. awaited.Where(name => seen.Ends[name] != ActivityState.Completed)],
            };
    }

    // The campaign of a program that has failed in the swarm stays open until its owner acts.
    private void GiveUp(CampaignId id)
    {
        if (_campaigns[id].Progress.State == ProgramState.Absent)
        {
            Send(null, new LogEntry.CampaignCanceled(id, ""));
            world.Clock.After(10 * PaceMicros, () => GiveUp(id));
        }
    }

    private void Start(CampaignId id, SimAgent? host, Attempt? attempt)
    {
        Run run = new(id, ++_writers, host, attempt) { Appends = _campaigns[id].Progress.Appends };
        world.Clock.After(rng.Below(PaceMicros), () => Proceed(run));
    }

    private void Proceed(Run run)
    {
        Seen seen = _campaigns[run.Campaign];
        run.Appends = seen.Progress.Writer == run.Writer ? seen.Progress.Appends : run.Appends;
        bool isReplaced = seen.Progress.Appends > run.Appends;
        if (run.Host?.IsUp == false || ((isReplaced || !seen.Progress.IsOpen) && ++run.LateTries > TriesWhenReplaced))
        {
            // An older run may have appended before the newest could take over.
            if (run.Writer == seen.Newest(run.Writer) && seen.Progress.IsOpen && run.Host?.IsUp != false)
            {
                Start(run.Campaign, run.Host, run.Attempt);
            }

            return;
        }

        seen.Newest(run.Writer);
        CampaignAppend empty = new(run.Campaign, run.Appends + 1, run.Writer);
        if (rng.Below(10) == 0)
        {
            Misbehave(run, empty);
        }

        // A run takes the campaign over with an empty append.
        if ((seen.Progress.Writer == run.Writer || isReplaced ? Next(seen, empty) : empty) is { } append)
        {
            Send(run.Host, Entry(append) with { Attempt = run.Attempt });
        }

        if (run.Host is null && !isReplaced && rng.Below(60) == 0)
        {
            world.Clock.After(rng.Below(2_000_000), () => Start(run.Campaign, null, null));
            if (rng.Below(2) == 0)
            {
                return;
            }
        }

        world.Clock.After(PaceMicros, () => Proceed(run));
    }

    private void Misbehave(Run run, CampaignAppend empty)
    {
        ActivitySpec step = Step($"forged{rng.Below(1000)}");
        ActivitySpec[][] excessive =
        [
            [step with { Plugin = "shell" }],
            [step with { Options = new Dictionary<string, string> { [EnvironmentOptions.Secrets] = "KEY=other" } }],
            [step with { Inputs = [ActivityInput.Of(DataRef.Parse("https://example.org/x"))] }],
            [.. Enumerable.Range(0, MostAdded + 1).Select(i => Step($"forged{i}"))],
        ];
        Retry(run);
        LogEntry.CampaignAppended plain = Entry(empty with { Activities = [step] });
        if (run.Host is null)
        {
            Send(null, plain with { Requester = s_operator });
            Send(null, plain with { Attempt = Attempt.First });
            return;
        }

        Send(
            run.Host,
            Entry(empty with { Activities = excessive[rng.Below(excessive.Length)] }) with { Attempt = run.Attempt });
        Send(null, plain);
        Send(world.Agents.FirstOrDefault(other => other != run.Host) ?? run.Host, plain with
        {
            Attempt = world.Agents.Count > 1 ? run.Attempt : run.Attempt!.Value.Next.Next,
        });
    }

    // It names every step, and reports one result as lost. Only that report of the program's host may count.
    private void Retry(Run run)
    {
        LostOutput[] results =
        [
            .. world.Monitor.Remakes.Results.Where(result => result.Key.Campaign == run.Campaign)
                .Select(result => new LostOutput(result.Key.Index, result.Value, IsDenied: false)),
        ];
        LogEntry.CampaignRetried retried = new(run.Campaign, [.. Enumerable.Range(0, _campaigns[run.Campaign].Size)])
        {
            Attempt = run.Attempt ?? Attempt.First,
            Lost = results.Length == 0 ? [] : [results[rng.Below(results.Length)]],
        };
        Send(rng.Below(2) == 0 ? run.Host : null, retried);
    }

    internal static LogEntry.CampaignAppended Entry(CampaignAppend append)
    {
        byte[] bytes = Protocol.AppendCodec.Encode(append);
        return new(append, Digest.Of(bytes), bytes.Length);
    }

    private void Send(SimAgent? host, LogEntry entry)
    {
        SimAgent[] up =
            [.. world.Agents.Where(agent => agent.IsUp && agent.Process!.Self != default && (host ?? agent) == agent)];
        if (up.Length > 0)
        {
            world.EventLog.Append(up[rng.Below(up.Length)], entry, _ => { });
        }
    }

    private sealed record Seen(string First, bool IsHosted, bool Fails, bool IsCareless)
    {
        private long _newest;

        /// <summary>That of its service; null if it has none.</summary>
        internal ServiceRecovery? Recovery { get; init; }

        internal ProgramProgress Progress { get; set; }

        internal int Rounds { get; set; }

        internal int Size { get; set; }

        internal Dictionary<string, ActivityState> Ends { get; } = [];

        internal long Newest(long writer) => _newest = Math.Max(_newest, writer);
    }

    private sealed record Run(CampaignId Campaign, long Writer, SimAgent? Host, Attempt? Attempt)
    {
        internal int Appends { get; set; }

        internal int LateTries { get; set; }
    }
}
