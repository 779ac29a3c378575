using Swarm.Core.Views;

namespace Swarm.Benchmarks.Selection;

/// <summary>One benchmark configuration.</summary>
/// <param name="Mode">The agreement mode.</param>
/// <param name="Members">The number of agents, all on the committee.</param>
/// <param name="Batch">The maximum number of activities in a decision.</param>
/// <param name="IsSigned">Whether signatures are real.</param>
/// <param name="Activities">The number of activities to assign.</param>
internal sealed record SelectionCase(AgreementMode Mode, int Members, int Batch, bool IsSigned, int Activities)
{
    internal string Name => $"{Mode switch
    {
        AgreementMode.AllToAll => "all",
        AgreementMode.Collector => "collector",
        _ => "single",
    }}{Members}.{(IsSigned ? "" : "unsigned.")}batch{Batch}";
}
