using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>The cancellation of a program or a job that has stopped, with what it had used.</summary>
internal sealed class ProgramStoppedException(ProgramUsage usage, CancellationToken cancellationToken)
    : OperationCanceledException(cancellationToken)
{
    internal ProgramUsage Usage => usage;

    /// <summary>The elements of an array that had not succeeded, as a clause to append; otherwise empty.</summary>
    internal string Unfinished { get; init; } = "";

    /// <summary>What a failure says about the usage; none unless it is of this kind.</summary>
    internal static ProgramUsage UsageOf(Exception? failure) =>
        (failure as ProgramStoppedException)?.Usage ?? ProgramUsage.None;
}
