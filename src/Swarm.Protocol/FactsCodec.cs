using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>Converts <see cref="StatusFacts"/> to and from protobuf.</summary>
/// <remarks>
/// An invalid value is left out and not refused, because older agents accept the entry. A text that comes without
/// facts is from an older release, and is read by <see cref="OlderTexts"/>.
/// </remarks>
internal static class FactsCodec
{
    /// <summary>Encodes the facts of a text for the log, a recording or another site; null if it needs none.</summary>
    internal static V1.StatusFacts? EncodeStored(StatusFacts facts, string text) =>
        facts.AreStoredWith(text) ? Encode(facts) : null;

    internal static V1.StatusFacts Encode(StatusFacts facts)
    {
        V1.StatusFacts wire = new()
        {
            Cause = (int)facts.Cause,
            Wait = Encode(facts.Wait),
            IsOfPart = facts.IsOfPart,
            Output = facts.Output,
            Location = facts.Location,
            Exception = facts.Exception,
            LastCode = (int)facts.LastCode,
            HasSavedCheckpoint = facts.HasSavedCheckpoint,
            AreLeftoversKept = facts.AreLeftoversKept,
            HasPrinted = facts.HasPrinted,
            Retried = facts.IsRetried,
            Claim = facts.Claim is { } claim ? ModelCodec.Encode(claim) : null,
            CoveredWait = Encode(facts.Covered?.Wait),
        };
        if (facts.ExitCode is { } code)
        {
            wire.ExitCode = code;
        }

        if (facts.Signal is { } signal)
        {
            wire.Signal = signal;
        }

        if (facts.Worker is { } worker)
        {
            wire.Worker = worker;
        }

        if (facts.SuspectGroup is { } group)
        {
            wire.SuspectGroup = group;
        }

        if (facts.LeftoverLine is { } line)
        {
            wire.LeftoverLine = line;
        }

        if (facts.Covered is { } covered)
        {
            wire.CoveredNote = covered.Text;
        }

        return wire;
    }

    internal static V1.Wait? Encode(Wait? wait) =>
        wait is null ? null : new() { Kind = (int)wait.Kind, Subject = wait.Subject, UntilMicros = wait.UntilMicros };

    /// <summary>The facts of the message of an outcome or a change.</summary>
    internal static StatusFacts OfMessage(V1.StatusFacts? wire, ErrorCode code, string message) =>
        wire is null ? OlderTexts.OfMessage(code, message) : Decode(wire);

    /// <summary>The facts of a progress note.</summary>
    internal static StatusFacts OfNote(V1.StatusFacts? wire, string note) =>
        wire is null ? OlderTexts.OfNote(note) : Decode(wire);

    internal static StatusFacts Decode(V1.StatusFacts wire) => wire.CalculateSize() == 0 ? StatusFacts.None : new()
    {
        Cause = (StatusCause)wire.Cause,
        ExitCode = wire.HasExitCode ? wire.ExitCode : null,
        Signal = wire.HasSignal ? wire.Signal : null,
        Worker = wire.HasWorker ? wire.Worker : null,
        Wait = Decode(wire.Wait),
        IsOfPart = wire.IsOfPart,
        Output = wire.Output,
        Location = wire.Location,
        Exception = wire.Exception,
        LastCode = (ErrorCode)wire.LastCode,
        HasSavedCheckpoint = wire.HasSavedCheckpoint,
        SuspectGroup = wire.HasSuspectGroup ? wire.SuspectGroup : null,
        LeftoverLine = wire.HasLeftoverLine ? wire.LeftoverLine : null,
        AreLeftoversKept = wire.AreLeftoversKept,
        HasPrinted = wire.HasPrinted,
        IsRetried = wire.Retried,
        Claim = wire.Claim?.Sha256.Length == Digest.SizeBytes ? ModelCodec.Decode(wire.Claim) : null,
        Covered = wire.HasCoveredNote ? (wire.CoveredNote, Decode(wire.CoveredWait)) : null,
    };

    internal static Wait? Decode(V1.Wait? wire) => wire is null or { Kind: 0 } ? null
        : new((WaitKind)wire.Kind, wire.Subject) { UntilMicros = wire.UntilMicros };
}
