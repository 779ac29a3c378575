using Swarm.Core.Messages;
using Swarm.Protocol;
using Raw = Swarm.Protocol.V1.PoolEntry.Types;

namespace Swarm.Agent.Wire;

/// <summary>
/// Encodes and decodes the log entries for assignments, progress and results, which are the hot path.
/// </summary>
internal static class RunEntryCodec
{
    internal static Raw.CampaignRetried Write(LogEntry.CampaignRetried retried)
    {
        Raw.CampaignRetried wire = new()
        {
            CampaignId = retried.Campaign.Text,
            Asker = OwnerCodec.Write(retried.Requester),
            Lost = LostOutputCodec.Write(retried.Lost.Count == 0 ? null : retried.Lost),
            Attempt = retried.Attempt?.Number ?? 0,
        };
        wire.Activities.AddRange(retried.Activities);
        return wire;
    }

    internal static LogEntry.CampaignRetried Read(Raw.CampaignRetried wire) => new(
        CampaignId.Parse(wire.CampaignId),
        [.. wire.Activities.Select(index => WireCheck.NonNegative(index, "an activity's index"))])
    {
        Requester = OwnerCodec.Read(wire.Asker),
        Lost = LostOutputCodec.Read(wire.Lost) ?? [],
        Attempt = wire.Attempt > 0 ? new Attempt(wire.Attempt) : null,
    };

    internal static Raw.ActivitiesCanceled Write(LogEntry.ActivitiesCanceled canceled) => new()
    {
        CampaignId = canceled.Campaign.Text,
        Activities = { canceled.Activities },
        Reason = canceled.Reason,
        Asker = OwnerCodec.Write(canceled.Requester),
    };

    internal static LogEntry.ActivitiesCanceled Read(Raw.ActivitiesCanceled wire) => new(
        CampaignId.Parse(wire.CampaignId),
        [.. wire.Activities.Select(index => WireCheck.NonNegative(index, "an activity's index"))],
        wire.Reason)
    {
        Requester = OwnerCodec.Read(wire.Asker),
    };

    internal static Raw.ApprovalDecided Write(LogEntry.ApprovalDecided decided) => new()
    {
        CampaignId = decided.Campaign.Text,
        Activity = decided.Activity,
        Approved = decided.IsApproved,
        Reason = decided.Reason,
        Asker = OwnerCodec.Write(decided.Requester),
    };

    internal static LogEntry.ApprovalDecided Read(Raw.ApprovalDecided wire) =>
        new(CampaignId.Parse(wire.CampaignId), wire.Activity, wire.Approved, wire.Reason)
        {
            Requester = OwnerCodec.Read(wire.Asker),
        };

    internal static Raw.Assigned Write(LogEntry.Assigned assigned)
    {
        Invariant.That(assigned.Slot == assigned.Certificate.Slot, "a certificate is for the slot it decides");
        return new Raw.Assigned
        {
            Batch = BatchCodec.Write(assigned.Batch),
            Certificate = ConsensusCodec.Write(assigned.Certificate),
        };
    }

    internal static LogEntry.Assigned Read(Raw.Assigned wire)
    {
        Certificate certificate = ConsensusCodec.Read(wire.Certificate);
        return new LogEntry.Assigned(certificate.Slot, BatchCodec.Read(wire.Batch), certificate);
    }

    internal static Raw.Running Write(LogEntry.Running running) =>
        Write(running.Runs, MembershipCodec.Write(running.Author));

    internal static Raw.Running Write(IReadOnlyList<RunReport> runs, Protocol.V1.MemberKey? author)
    {
        Raw.Running wire = new() { Author = author };
        ColumnsOf(wire).Write(runs, run => (run.Activity, run.Attempt));
        wire.State.AddRange(runs.Select(run => ModelCodec.Encode(run.State)));
        if (runs.Any(run => run.Note.Length > 0))
        {
            wire.Note.AddRange(runs.Select(run => run.Note));
        }

        for (int i = 0; i < runs.Count; i++)
        {
            if (ResumeCodec.Write(runs[i].Checkpoint) is { } checkpoint)
            {
                wire.Checkpoints[i] = checkpoint;
            }

            if (FactsCodec.EncodeStored(runs[i].Facts, runs[i].Note) is { } facts)
            {
                wire.Facts[i] = facts;
            }

            if (runs[i].Used is { } used)
            {
                wire.Used[i] = ModelCodec.Encode(used) ?? new();
            }

            if (runs[i].InputBytes > 0)
            {
                wire.InputBytes[i] = runs[i].InputBytes;
            }
        }

        return wire;
    }

    internal static LogEntry.Running Read(Raw.Running wire) => new(MembershipCodec.Read(wire.Author), ReadRuns(wire));

    internal static RunReport[] ReadRuns(Raw.Running wire)
    {
        (ActivityId Activity, Attempt Attempt)[] rows = ColumnsOf(wire).Read();
        WireCheck.Columns(rows.Length, wire.State.Count);
        if (wire.Note.Count > 0)
        {
            WireCheck.Columns(rows.Length, wire.Note.Count);
        }

        RunReport[] runs = new RunReport[rows.Length];
        for (int i = 0; i < runs.Length; i++)
        {
            ActivityState state = ModelCodec.Decode(wire.State[i]);
            string note = wire.Note.Count > 0 ? wire.Note[i] : "";
            runs[i] = state.IsOpen()
                ? new RunReport(rows[i].Activity, rows[i].Attempt, state, note)
                {
                    Facts = FactsCodec.OfNote(wire.Facts.GetValueOrDefault(i), note),
                    Used = ReadUsed(wire.Used.GetValueOrDefault(i)),
                    InputBytes = Math.Max(0, wire.InputBytes.GetValueOrDefault(i)),
                    Checkpoint = ResumeCodec.Read(wire.Checkpoints.GetValueOrDefault(i)),
                }
                : throw new FormatException($"a run does not report {state}");
        }

        return runs;
    }

    /// <summary>Invalid figures are left out and not refused, because older agents accept the entry.</summary>
    internal static RunFigures? ReadUsed(Protocol.V1.RunFigures? wire)
    {
        try
        {
            return wire is null ? null : ModelCodec.Decode(wire);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    internal static Raw.Finished Write(LogEntry.Finished finished) =>
        Write(finished.Runs, MembershipCodec.Write(finished.Author));

    internal static Raw.Finished Write(IReadOnlyList<RunResult> runs, Protocol.V1.MemberKey? author)
    {
        Raw.Finished wire = new() { Author = author };
        Dictionary<CampaignId, int> indexes = [];
        foreach (RunResult run in runs)
        {
            wire.Runs.Add(new Raw.Run
            {
                Campaign = ActivityColumns.IndexOf(run.Activity.Campaign, indexes, wire.Campaigns),
                Index = run.Activity.Index,
                Attempt = run.Attempt.Number,
                Outcome = OutcomeCodec.Encode(run.Outcome),
                Provenance = ResumeCodec.Write(run.Provenance),
                Checkpoint = ResumeCodec.Write(run.Checkpoint),
                Expansion = ExpansionCodec.Encode(run.Expansion),
                Lost = LostOutputCodec.Write(run.Lost),
            });
        }

        return wire;
    }

    internal static LogEntry.Finished Read(Raw.Finished wire) => new(MembershipCodec.Read(wire.Author), ReadRuns(wire));

    internal static RunResult[] ReadRuns(Raw.Finished wire)
    {
        CampaignId[] campaigns = ActivityColumns.ReadTable(wire.Campaigns);
        return [.. wire.Runs.Select(run => Read(run, campaigns))];
    }

    private static RunResult Read(Raw.Run run, CampaignId[] campaigns)
    {
        ActivityId activity = new(
            ActivityColumns.At(campaigns, run.Campaign), WireCheck.NonNegative(run.Index, "an activity's index"));
        return new RunResult(activity, WireCheck.Attempt(run.Attempt), OutcomeCodec.Decode(run.Outcome))
        {
            Provenance = ResumeCodec.Read(run.Provenance),
            Checkpoint = ResumeCodec.Read(run.Checkpoint),
            Expansion = ExpansionCodec.Decode(run.Expansion),
            Lost = LostOutputCodec.Read(run.Lost),
        };
    }

    private static ActivityColumns ColumnsOf(Raw.Running wire) =>
        new(wire.Campaigns, wire.Campaign, wire.Index, wire.Attempt);
}
