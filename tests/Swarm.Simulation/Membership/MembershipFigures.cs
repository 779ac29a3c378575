namespace Swarm.Simulation.Membership;

/// <summary>The metrics of a membership run.</summary>
/// <param name="JoinedMicros">From the first start until all are members.</param>
/// <param name="Sizes">The number of distinct view sizes until then.</param>
/// <param name="OutMicros">From the fault until all faulty members are removed.</param>
/// <param name="Views">The number of views that took.</param>
/// <param name="LaterViews">The number of views in the next two minutes, when faulty agents may rejoin.</param>
/// <param name="Healthy">The number of healthy members removed during the run.</param>
public sealed record MembershipFigures(
    long JoinedMicros, int Sizes, long OutMicros, int Views, int LaterViews, int Healthy);
