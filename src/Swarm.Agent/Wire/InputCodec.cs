using Google.Protobuf;
using Swarm.Core.Messages;
using Swarm.Protocol;
using Kind = Swarm.Protocol.V1.RecordedStep.InputOneofCase;
using Outcome = Swarm.Protocol.V1.RecordedStep.Types.Answer.OutcomeOneofCase;
using Raw = Swarm.Protocol.V1.RecordedStep.Types;
using InputCase = Swarm.Core.Messages.AgentInput;
using Simple = Swarm.Protocol.V1.RecordedStep.Types.Simple;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes the core's inputs for recordings.</summary>
internal static class InputCodec
{
    internal static V1.RecordedStep Write(AgentInput input) => input switch
    {
        InputCase.Tick => new V1.RecordedStep { Simple = Simple.Tick },
        InputCase.Idle => new V1.RecordedStep { Simple = Simple.Pause },
        InputCase.CaughtUp => new V1.RecordedStep { Simple = Simple.CaughtUp },
        InputCase.Operator command => new V1.RecordedStep { Simple = Write(command.Command) },
        InputCase.Peer peer => new V1.RecordedStep
        {
            Peer = new Raw.Peer { From = MembershipCodec.Write(peer.From), Message = PeerCodec.Encode(peer.Message) },
        },
        InputCase.Signed signed => new V1.RecordedStep
        {
            Signed = new Raw.Signed
            {
                Message = PeerCodec.Encode(signed.Message),
                Signature = UnsafeByteOperations.UnsafeWrap(signed.Signature),
            },
        },
        InputCase.LogEntryRead entry => new V1.RecordedStep { Entry = Write(entry) },
        InputCase.SnapshotLoaded { Image: var image } => new V1.RecordedStep
        {
            Loaded = new Raw.Loaded
            {
                Sequence = image.Sequence,
                State = UnsafeByteOperations.UnsafeWrap(image.State),
                Campaigns = { image.Campaigns.Select(SavedCampaignCodec.WriteRecorded) },
                Catalog = { image.Catalog.Select(page => UnsafeByteOperations.UnsafeWrap(page.Encode())) },
            },
        },
        InputCase.AppendCompleted answered => new V1.RecordedStep { Answer = Write(answered) },
        InputCase.RunAdvanced run => new V1.RecordedStep
        {
            Advanced = new Raw.Progress
            {
                Activity = Write(run.Report.Activity, run.Report.Attempt),
                State = ModelCodec.Encode(run.Report.State),
                Note = run.Report.Note,
                Facts = FactsCodec.EncodeStored(run.Report.Facts, run.Report.Note),
                Used = run.Report.Used is { } used ? ModelCodec.Encode(used) ?? new() : null,
                Checkpoint = ResumeCodec.Write(run.Report.Checkpoint),
                InputBytes = run.Report.InputBytes,
            },
        },
        InputCase.RunEnded run => new V1.RecordedStep
        {
            Ended = new Raw.Result
            {
                Activity = Write(run.Result.Activity, run.Result.Attempt),
                Outcome = OutcomeCodec.Encode(run.Result.Outcome),
                Provenance = ResumeCodec.Write(run.Result.Provenance),
                Checkpoint = ResumeCodec.Write(run.Result.Checkpoint),
                Expansion = ExpansionCodec.Encode(run.Result.Expansion),
                Lost = LostOutputCodec.Write(run.Result.Lost),
            },
        },
        _ => WriteData(input),
    };

    /// <summary>Decodes a recorded input.</summary>
    /// <exception cref="FormatException">The input is of an unknown kind.</exception>
    internal static AgentInput Read(V1.RecordedStep wire) => wire.InputCase switch
    {
        Kind.Simple => Read(wire.Simple),
        Kind.Peer => new InputCase.Peer(
            MembershipCodec.Read(wire.Peer.From),
            PeerCodec.Decode(WireCheck.Required(wire.Peer.Message, "a peer's message"))),
        Kind.Signed => new InputCase.Signed(
            PeerCodec.Decode(WireCheck.Required(wire.Signed.Message, "a signed message")),
            wire.Signed.Signature.Memory),
        Kind.Entry => Read(wire.Entry) with
        {
            Archived = wire.Entry.Archived.Count == 0
                ? [] : wire.Entry.Archived.Select(SavedCampaignCodec.ReadImage).ToArray(),
        },
        Kind.Loaded => new InputCase.SnapshotLoaded(new StateImage(
            wire.Loaded.Sequence,
            wire.Loaded.State.Memory,
            [.. wire.Loaded.Campaigns.Select(SavedCampaignCodec.ReadImage)],
            [.. wire.Loaded.Catalog.Select(page => CatalogPage.Decode(page.Memory))])),
        Kind.Answer => new InputCase.AppendCompleted(wire.Answer.Number, ReadOutcome(wire.Answer)),
        Kind.Advanced => new InputCase.RunAdvanced(new RunReport(
            ReadActivity(wire.Advanced.Activity),
            ReadAttempt(wire.Advanced.Activity),
            ModelCodec.Decode(wire.Advanced.State),
            wire.Advanced.Note)
        {
            Facts = FactsCodec.OfNote(wire.Advanced.Facts, wire.Advanced.Note),
            Used = RunEntryCodec.ReadUsed(wire.Advanced.Used),
            Checkpoint = ResumeCodec.Read(wire.Advanced.Checkpoint),
            InputBytes = wire.Advanced.InputBytes,
        }),
        Kind.Ended => new InputCase.RunEnded(new RunResult(
            ReadActivity(wire.Ended.Activity),
            ReadAttempt(wire.Ended.Activity),
            OutcomeCodec.Decode(wire.Ended.Outcome))
        {
            Provenance = ResumeCodec.Read(wire.Ended.Provenance),
            Checkpoint = ResumeCodec.Read(wire.Ended.Checkpoint),
            Expansion = ExpansionCodec.Decode(wire.Ended.Expansion),
            Lost = LostOutputCodec.Read(wire.Ended.Lost),
        }),
        Kind.Wanted => new InputCase.DataRequested(DataCodec.Read(wire.Wanted) with
        {
            Producer = wire.MadeBy is null ? null : ReadActivity(wire.MadeBy),
        }),
        Kind.Looked => new InputCase.DataLookupCompleted(
            MembershipCodec.Read(wire.Looked.Asker),
            wire.Looked.Number,
            wire.Looked.Offer is { } offer ? DataCodec.Read(offer) : null),
        Kind.Measured => new InputCase.TransferMeasured(
            AgentId.Parse(wire.Measured.Holder), wire.Measured.Bytes, wire.Measured.Micros),
        Kind.Arranged => new InputCase.RingsComputed(RingCodec.Read(wire.Arranged)),
        Kind.Advised => new InputCase.PolicyAnswered([.. wire.Advised.Priorities], wire.Advised.Choice),
        Kind.WorkersConfigured => new InputCase.WorkersConfigured(WorkerCodec.Read(wire.WorkersConfigured)),
        Kind.WorkerJoined => new InputCase.WorkerJoined(
            wire.WorkerJoined.Name,
            WorkerCodec.Read(WireCheck.Required(wire.WorkerJoined.Shape, "a worker's shape")),
            wire.WorkerJoined.RemainingMicros),
        Kind.WorkerLeft => new InputCase.WorkerLeft(wire.WorkerLeft),
        Kind.WorkerRun => new InputCase.WorkerRunFound(
            ReadActivity(wire.WorkerRun.Activity),
            ReadAttempt(wire.WorkerRun.Activity),
            wire.WorkerRun.Name,
            WorkerCodec.Read(WireCheck.Required(wire.WorkerRun.Shape, "a worker's shape"))),
        Kind.Storing => new InputCase.RunStoring(ReadActivity(wire.Storing), ReadAttempt(wire.Storing)),
        Kind.Parked => new InputCase.RunParked(ReadActivity(wire.Parked), ReadAttempt(wire.Parked)),
        Kind.PathChanged => new InputCase.PathChanged(
            AgentId.Parse(wire.PathChanged.To),
            wire.PathChanged.IsUnreachable ? null : [.. wire.PathChanged.Via.Select(AgentId.Parse)]),
        Kind.Held => new InputCase.OutputsHeld(ReadActivity(wire.Held)),
        _ => throw new FormatException("a step is of a kind that this version does not know"),
    };

    private static V1.RecordedStep WriteData(AgentInput input) => input switch
    {
        InputCase.DataRequested wanted => new V1.RecordedStep
        {
            Wanted = DataCodec.Write(wanted.Need),
            MadeBy = wanted.Need.Producer is { } made ? Write(made, default) : null,
        },
        InputCase.DataLookupCompleted looked => new V1.RecordedStep
        {
            Looked = new Raw.Looked
            {
                Asker = MembershipCodec.Write(looked.Asker),
                Number = looked.Number,
                Offer = looked.Offer is null ? null : DataCodec.Write(looked.Offer),
            },
        },
        InputCase.TransferMeasured transfer => new V1.RecordedStep
        {
            Measured = new Raw.Transfer
            {
                Holder = transfer.Holder.Text,
                Bytes = transfer.Bytes,
                Micros = transfer.Micros,
            },
        },
        InputCase.RingsComputed arranged => new V1.RecordedStep { Arranged = RingCodec.Write(arranged.Finding) },
        InputCase.PolicyAnswered answer => new V1.RecordedStep
        {
            Advised = new Raw.Advised { Priorities = { answer.Priorities }, Choice = answer.Choice },
        },
        InputCase.WorkersConfigured all => new V1.RecordedStep { WorkersConfigured = WorkerCodec.Write(all.Offer) },
        InputCase.WorkerJoined joined => new V1.RecordedStep
        {
            WorkerJoined = new Raw.WorkerJoined
            {
                Name = joined.Name,
                Shape = WorkerCodec.Write(joined.Shape),
                RemainingMicros = joined.RemainingMicros,
            },
        },
        InputCase.WorkerLeft left => new V1.RecordedStep { WorkerLeft = left.Name },
        InputCase.WorkerRunFound found => new V1.RecordedStep
        {
            WorkerRun = new Raw.WorkerRun
            {
                Activity = Write(found.Activity, found.Attempt),
                Name = found.Name,
                Shape = WorkerCodec.Write(found.Shape),
            },
        },
        InputCase.RunStoring run => new V1.RecordedStep { Storing = Write(run.Activity, run.Attempt) },
        InputCase.RunParked run => new V1.RecordedStep { Parked = Write(run.Activity, run.Attempt) },
        InputCase.PathChanged path => new V1.RecordedStep
        {
            PathChanged = new Raw.PathChanged
            {
                To = path.To.Text,
                Via = { path.Via?.Select(agent => agent.Text) ?? [] },
                IsUnreachable = path.Via is null,
            },
        },
        InputCase.OutputsHeld held => new V1.RecordedStep { Held = Write(held.Activity, default) },
        _ => throw Invariant.Unreachable(input),
    };

    private static Simple Write(OperatorCommand command) => command switch
    {
        OperatorCommand.Drain => Simple.Drain,
        OperatorCommand.Resume => Simple.Resume,
        OperatorCommand.Leave => Simple.Leave,
        OperatorCommand.Restart => Simple.Restart,
        _ => throw Invariant.Unreachable(command),
    };

    private static AgentInput Read(Simple wire) => wire switch
    {
        Simple.Tick => InputCase.Tick.Instance,
        Simple.Pause => InputCase.Idle.Instance,
        Simple.CaughtUp => new InputCase.CaughtUp(),
        Simple.Drain => new InputCase.Operator(OperatorCommand.Drain),
        Simple.Resume => new InputCase.Operator(OperatorCommand.Resume),
        Simple.Leave => new InputCase.Operator(OperatorCommand.Leave),
        Simple.Restart => new InputCase.Operator(OperatorCommand.Restart),
        _ => throw new FormatException("a step is of a kind that this version does not know"),
    };

    // A campaign may be re-encoded, so the digest of its original bytes is recorded with it.
    private static Raw.Entry Write(InputCase.LogEntryRead entry)
    {
        LogEntry.CampaignSubmitted? submitted = entry.Event as LogEntry.CampaignSubmitted;
        return new Raw.Entry
        {
            Sequence = entry.Sequence,
            Author = entry.Author.Text,
            BrokerMicros = entry.BrokerMicros,
            Says = LogEntryCodec.Wrap(entry.Event),
            Body = submitted is null ? null : ModelCodec.Encode(submitted.Body),
            Doubt = VerificationErrorOf(entry.Event) ?? "",
            Archived = { entry.Archived.Select(SavedCampaignCodec.WriteRecorded) },
        };
    }

    private static InputCase.LogEntryRead Read(Raw.Entry wire)
    {
        LogEntry content = LogEntryCodec.Unwrap(WireCheck.Required(wire.Says, "an entry"));
        string? error = wire.Doubt.Length > 0 ? wire.Doubt : null;
        return new InputCase.LogEntryRead(
            wire.Sequence,
            AgentId.Parse(wire.Author),
            WireCheck.NonNegative(wire.BrokerMicros, "a time"),
            content switch
            {
                LogEntry.CampaignSubmitted submitted => submitted with
                {
                    Body = ModelCodec.Decode(wire.Body),
                    Owner = submitted.Owner with { VerificationError = error },
                },
                LogEntry.UserRequest request when error is not null => request with
                {
                    Requester =
                        request.Requester with { User = request.Requester.User with { VerificationError = error } },
                },
                LogEntry.TrustListUpdated trusted => trusted with { Problem = error },
                _ => content,
            });
    }

    // The result of verifying an entry's signatures is local to the process and not part of the entry.
    private static string? VerificationErrorOf(LogEntry content) => content switch
    {
        LogEntry.CampaignSubmitted submitted => submitted.Owner.VerificationError,
        LogEntry.UserRequest request => request.Requester.User.VerificationError,
        LogEntry.TrustListUpdated trusted => trusted.Problem,
        _ => null,
    };

    private static Raw.Answer Write(InputCase.AppendCompleted answered)
    {
        Raw.Answer wire = new() { Number = answered.Number };
        switch (answered.Outcome)
        {
            case AppendOutcome.Stored stored:
                wire.Stored = stored.Sequence;
                break;
            case AppendOutcome.Refused refused:
                wire.Refused = new Raw.Refusal
                {
                    Code = new V1.ErrorCode { Number = (int)refused.Code },
                    Message = refused.Message,
                };
                break;
            case AppendOutcome.Unknown unknown:
                wire.Unknown = unknown.Message;
                break;
            default:
                throw Invariant.Unreachable(answered.Outcome);
        }

        return wire;
    }

    private static AppendOutcome ReadOutcome(Raw.Answer wire) => wire.OutcomeCase switch
    {
        Outcome.Stored => new AppendOutcome.Stored(wire.Stored),
        Outcome.Refused => new AppendOutcome.Refused(
            (ErrorCode)WireCheck.Required(wire.Refused.Code, "a code").Number, wire.Refused.Message),
        Outcome.Unknown => new AppendOutcome.Unknown(wire.Unknown),
        _ => throw new FormatException("an append has no outcome"),
    };

    private static Raw.Activity Write(ActivityId activity, Attempt attempt) => new()
    {
        CampaignId = activity.Campaign.Text,
        Index = activity.Index,
        Attempt = attempt.Number,
    };

    private static ActivityId ReadActivity(Raw.Activity? wire)
    {
        Raw.Activity activity = WireCheck.Required(wire, "an activity");
        return new ActivityId(
            CampaignId.Parse(activity.CampaignId), WireCheck.NonNegative(activity.Index, "an activity's index"));
    }

    private static Attempt ReadAttempt(Raw.Activity wire) => WireCheck.Attempt(wire.Attempt);
}
