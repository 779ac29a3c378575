using Swarm.Protocol;
using Swarm.Protocol.V1;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Converts campaign messages to the SDK's types.</summary>
internal static class CampaignMapper
{
    internal static Views.CampaignSummary Of(Protocol.V1.CampaignSummary wire) => new(
        wire.Id, wire.Name, Of(wire.State), wire.Activities, wire.Completed, wire.Failed, wire.Canceled, wire.Skipped,
        wire.Running, At(wire.SubmittedMicros), wire.EndedMicros == 0 ? null : At(wire.EndedMicros), wire.LastChange)
    {
        Owner = wire.Owner,
        Reused = wire.Reused,
        ResumedFrom = wire.ResumedFrom,
        Remote = wire.Remote,
        IsPinned = wire.Pinned,
        SupersededBy = wire.SupersededBy,
        Program = (Model.ProgramState)wire.Program,
    };

    internal static CampaignReport Of(ShowCampaignReply wire) => new(
        Of(wire.Summary ?? new()), [.. wire.Activities.Select(Of)], wire.RootCause, [.. wire.Published.Select(Of)])
    {
        Warnings = [.. wire.Warnings],
        UnlistedWarnings = wire.UnlistedWarnings,
        RootCauseActivity = wire.HasRootCauseActivity ? wire.RootCauseActivity : null,
        Waits = [.. wire.Waits.Select(Of).Select(wait => wait.IsForProgram ? WithCommand(wait, wire) : wait)],
    };

    private static Views.CampaignWait WithCommand(Views.CampaignWait wait, ShowCampaignReply wire)
    {
        string command = Authoring.ResumeCommand.ToContinue(wire.Launch?.CommandLine ?? "", wait.Facts.Wait!.Subject);
        return wait with
        {
            Command = command,
            Remedy = $"cancel it, or continue it{Authoring.ResumeCommand.NoteOn(command)}: {command}",
        };
    }

    internal static Views.CampaignWait Of(Protocol.V1.CampaignWait wire) =>
        new(wire.Activity, wire.Count, wire.Reason, wire.Remedy)
        {
            Facts = FactsCodec.Decode(wire.Facts ?? new()),
        };

    internal static Views.ActivitySummary Of(Protocol.V1.ActivitySummary wire) => new(
        wire.Index, wire.Name, wire.Plugin, Of(wire.State), wire.Attempt, wire.Agent, Of(wire.Code), wire.Message,
        Span(wire.WaitedMicros), Span(wire.StagingMicros), Span(wire.RanMicros), wire.StagedBytes, [.. wire.Parents])
    {
        Storing = Span(wire.StoringMicros),
        Usage = ModelCodec.Decode(wire.Usage),
        IsReused = wire.Reused,
        IsExcused = wire.Excused,
        CannotBeRecreated = wire.CannotBeRecreated,
        Layout = wire.Saved.Count + wire.ReadOutputs.Count == 0
            ? ResultLayout.Plain
            : new([.. wire.Saved.Select(one => new Model.SavedOutput(one.Output, one.Path))], [.. wire.ReadOutputs]),
        Logs = [.. wire.Logs],
        Step = wire.Step,
        Note = wire.Note,
        Facts = FactsCodec.Decode(wire.Facts ?? new()),
    };

    internal static ActivityReport Of(ActivityReply wire) => new(
        Of(wire.Summary ?? new()), [.. wire.Command], [.. wire.Inputs], [.. wire.DeclaredOutputs],
        [.. wire.Outputs.Select(Of)], [.. wire.History.Select(Of)])
    {
        Progress = wire.Progress,
        Variables = wire.Variables,
        HasNoOutputs = wire.HasNoOutputs,
        Call = wire.Call is { } call ? new(call.Method, call.Source, [.. call.Arguments], call.Value) : null,
    };

    internal static PublishedFile Of(PublishedOutput wire) =>
        new(wire.Activity, wire.Agent, wire.Reference, wire.Path, ModelCodec.Decode(wire.File ?? new()));

    internal static CampaignEvent Of(CampaignChange wire) => new(
        wire.Number,
        At(wire.BrokerMicros),
        wire.Activity < 0 ? null : wire.ActivityName,
        Of(wire.State),
        wire.Attempt,
        wire.Agent,
        Of(wire.Code),
        wire.Message,
        new Model.RunFigures(wire.StagedBytes, wire.StagingMicros, wire.RanMicros)
        {
            Usage = ModelCodec.Decode(wire.Usage),
            IsReused = wire.Reused,
            Environment = wire.Worker.Length > 0 ? Model.RunFigures.None.OnWorker(wire.Worker).Environment : "",
            Granted = new(wire.GrantedMemoryBytes, wire.GrantedMicros),
        })
    {
        Facts = FactsCodec.OfMessage(wire.Facts, Of(wire.Code), wire.Message),
        Index = wire.Activity,
        Value = wire.Value.Memory,
    };

    internal static CampaignPlan Of(PlanReply wire) =>
        new([.. wire.Activities.Select(Of)], [.. wire.Problems], (long)wire.BytesToMove)
        {
            ResumedFrom = wire.ResumedFrom,
        };

    internal static Explanation Of(ExplainReply wire) => new([.. wire.Reasons], [.. wire.Candidates.Select(Of)])
    {
        Waits =
        [
            .. from one in wire.Reasons.Zip(wire.Waits)
               let wait = FactsCodec.Decode(one.Second)
               where wait is not null
               select (wait, one.First),
        ],
    };

    internal static DataPlaces Of(LocateReply wire) =>
        new([.. wire.Files.Select(ModelCodec.Decode)], [.. wire.Locations.Select(Of)])
        {
            EmptyDirectories = [.. wire.EmptyDirectories],
        };

    internal static LogsRequest Of(LogQuery query) => new()
    {
        Campaign = query.Campaign,
        Activity = query.Activity,
        Attempt = query.Attempt,
        Follow = query.Follow,
        TailLines = query.TailLines,
    };

    internal static LogPiece Of(LogChunk wire) => new(wire.Content.Memory, wire.IsError);

    internal static PutReceipt Of(PutReply wire) =>
        new(ModelCodec.Decode(wire.Digest), (long)wire.SizeBytes, wire.Warning);

    internal static Model.ActivityState Of(Protocol.V1.ActivityState wire) => ModelCodec.Decode(wire);

    // Saturates, because some durations come from other agents' bids and are untrusted.
    internal static TimeSpan Span(long micros) =>
        TimeSpan.FromTicks(long.CreateSaturating((Int128)micros * TimeSpan.TicksPerMicrosecond));

    internal static DateTimeOffset At(long micros) => DateTimeOffset.UnixEpoch.AddMicroseconds(micros);

    private static Views.PlannedActivity Of(Protocol.V1.PlannedActivity wire) =>
        new(wire.Name, wire.Wave, [.. wire.Candidates.Select(Of)])
        {
            Forecast = (ReuseForecast)wire.Forecast,
            ForecastReason = wire.ForecastReason,
        };

    private static Views.Candidate Of(Protocol.V1.Candidate wire) => new(
        wire.Agent, wire.Refusal, Span(wire.WaitMicros), wire.MoveBytes, Span(wire.MoveMicros), Span(wire.RunMicros),
        Span(wire.TotalMicros), Span(wire.AgeMicros));

    private static Views.DataLocation Of(Protocol.V1.DataLocation wire) =>
        new(wire.Agent, ModelCodec.Decode(wire.Digest), (long)wire.SizeBytes);

    private static Model.ErrorCode Of(Protocol.V1.ErrorCode? wire) => (Model.ErrorCode)(wire?.Number ?? 0);
}
