using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.State.Triggers;

namespace Swarm.Simulation.World;

/// <summary>
/// Adds, updates, pauses, resumes and removes triggers on files, data sets and a schedule. Every process fires them
/// from its own, possibly stale state without regard to any limit, so only the replicated rules keep firings valid.
/// </summary>
internal sealed class SimTriggers(SimWorld world, Rng rng)
{
    private const long StepMicros = 150_000;
    private const long LifetimeMicros = 18_000_000;
    private const long EndMicros = 25_000_000;
    private const long ScheduleMicros = 1_000_000;

    private static readonly CampaignOwner s_owner = CampaignOwner.Local with { Proof = new([], new byte[] { 1 }) };

    private readonly Queue<CampaignId> _canceled = [];
    private readonly List<CampaignId> _copying = [];

    private TriggerDefinition[] _definitions = [];

    /// <summary>Whether nothing more is fired.</summary>
    internal bool IsDone => world.Clock.Now > EndMicros;

    /// <summary>Acts now, and again after a while.</summary>
    internal void Step()
    {
        foreach (SimProcess process in world.Agents.SelectMany(agent => agent.Processes)
            .Where(process => process.IsUp && process.Self != default))
        {
            CoreQueries queries = process.Core.Queries;
            _definitions = _definitions.Length > 0 ? _definitions : Define(queries.BrokerMicros + LifetimeMicros);
            TriggerDefinition definition = _definitions[rng.Below(_definitions.Length)];
            LogEntry? entry = queries.Triggers.Find(definition.Terms.Name) is not { } trigger
                ? new LogEntry.TriggerAdded(definition, s_owner)
                : Change(trigger) ?? Update(trigger) ?? (queries.Protocol < 20 ? null : CancelOrRetry(trigger))
                    ?? Fire(trigger, queries.EstimateBrokerMicros(process.LocalNow));
            world.EventLog.Append(process.Agent, entry, _ => { });
        }

        world.Clock.After(StepMicros * Math.Max(1, world.Agents.Count / 3), IsDone ? CancelCopies : Step);
    }

    // Their agent never comes.
    private void CancelCopies()
    {
        foreach (SimProcess process in world.Agents.SelectMany(agent => agent.Processes).Where(one => one.IsUp))
        {
            foreach (CampaignId id in _copying.Where(id => process.Core.Queries.HeaderOf(id)?.State.IsFinal() == false))
            {
                world.EventLog.Append(process.Agent, new LogEntry.CampaignCanceled(id, ""), _ => { });
            }
        }

        if (_copying.Count > 0)
        {
            world.Clock.After(ScheduleMicros, CancelCopies);
        }
    }

    private TriggerDefinition[] Define(long expiresMicros)
    {
        TriggerTerms files = new("files", expiresMicros, 1 + (int)rng.Below(3), 3, 3_000_000)
        {
            Folder = (DataRef.At)DataRef.Parse($"agent-{rng.Below(world.Agents.Count)}://in"),
            Pattern = "*",
            BatchSize = 1 + (int)rng.Below(3),
            Sets = rng.Below(2) == 0 ? new DataSetTerms("done", "", 1) : null,
        };
        files = files with { ExemptsWaiting = files.BatchSize != 2 };
        TriggerTerms schedule = new("schedule", expiresMicros, 2, 100, 60_000_000) { Cron = "* * * * * *" };
        return [new(files, Digest.Of([1]), default), new(schedule, Digest.Of([2]), default)];
    }

    private LogEntry.TriggerRequested? Change(TriggerRecord trigger) => rng.Below(400) switch
    {
        0 => new LogEntry.TriggerRequested(trigger.Terms.Name, TriggerAction.Remove),
        < 12 => new LogEntry.TriggerRequested(trigger.Terms.Name, TriggerAction.Pause),
        < 100 when trigger.IsPaused => new LogEntry.TriggerRequested(trigger.Terms.Name, TriggerAction.Resume),
        _ => null,
    };

    private LogEntry.TriggerUpdated? Update(TriggerRecord trigger)
    {
        if (rng.Below(12) != 0)
        {
            return null;
        }

        CampaignOwner other = new("other", []);
        TriggerTerms terms = trigger.Terms with { Concurrency = 1 + (int)rng.Below(3) };
        terms = terms with { ExemptsWaiting = terms.BatchSize > 0 && terms.Concurrency != 3 };
        TriggerDefinition definition = new(terms, Digest.Of(BitConverter.GetBytes(rng.Next())), default);
        LogEntry.TriggerUpdated valid = new(definition, s_owner) { Requester = new(s_owner, world.Clock.Now) };
        return rng.Below(8) switch
        {
            0 => valid with { Owner = other },
            1 => valid with { Requester = new(other, world.Clock.Now) },
            2 => valid with { Requester = new(s_owner, 1) },
            3 => valid with { Trigger = definition with { Terms = terms with { Pattern = "other" } } },
            _ => valid,
        };
    }

    private LogEntry? CancelOrRetry(TriggerRecord trigger)
    {
        if (rng.Below(16) == 0 && trigger.Campaigns is [.., var latest])
        {
            _canceled.Enqueue(latest);
            return new LogEntry.CampaignCanceled(latest, "");
        }

        return rng.Below(16) == 0 && _canceled.TryDequeue(out CampaignId id)
            ? new LogEntry.CampaignRetried(id, []) : null;
    }

    private LogEntry.CampaignSubmitted Fire(TriggerRecord trigger, long brokerMicros)
    {
        Digest? version = rng.Below(4) == 0 ? null : Digest.Of([(byte)(trigger.Fired / 3)]);
        ulong marker = version is not null && trigger.Terms.Sets is not null ? 2UL : 0;

        // The folder's four files are written again and again. Their change times count up from the cursor.
        TriggerFiring firing = new(trigger.Definition, trigger.AddedMicros, trigger.Fired + 1, (uint)rng.Next())
        {
            Files =
            [
                .. Enumerable.Range(1, trigger.Terms.BatchSize).Select(i => trigger.Cursor.ChangedNanos + i)
                    .Select(nanos => new TriggerFile($"f{nanos % 4}", nanos, 0) { Version = version })
                    .Select(file => file with { MarkerMark = marker }),
            ],
            DueMicros = trigger.Terms.Folder is null
                ? ((brokerMicros / ScheduleMicros) + (rng.Below(10) == 0 ? 1 : 0)) * ScheduleMicros : 0,
        };
        ActivitySpec work = new()
        {
            Name = "work",
            Plugin = "noop",
            Retries = 1000,
            ExpectedTime = TimeSpan.FromMilliseconds(100 + rng.Below(2000)),
            TimeLimit = TimeSpan.FromSeconds(5),
        };
        ActivitySpec copy = work with { Name = "copy", Placement = Placement.Parse("absent") };
        ActivitySpec[] steps = trigger.Terms.ExemptsWaiting && trigger.Fired % 3 != 2 ? [work, copy] : [work];
        _copying.AddRange(steps.Length > 1 ? [firing.Campaign] : []);
        CampaignGraph template = CampaignGraph.Create(CampaignId.Parse("template"), "template", steps, []);
        return new(TriggerTemplate.Instantiate(template, firing), trigger.Definition.Digest)
        {
            Owner = rng.Below(20) == 0 ? s_owner with { Proof = new([], new byte[] { 2 }) } : s_owner,
            Firing = firing,
        };
    }
}
