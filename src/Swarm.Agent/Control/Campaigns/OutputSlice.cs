using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>The part of one activity's outputs that is on a page.</summary>
/// <param name="Spec">The activity.</param>
/// <param name="Activity">The activity's state.</param>
/// <param name="Skip">The number of its files on earlier pages.</param>
/// <param name="Take">The number of its files on this page.</param>
internal sealed record OutputSlice(ActivitySpec Spec, ActivitySnapshot Activity, int Skip, int Take);
