namespace Swarm.Testbed;

/// <summary>The traffic of one direction of a link.</summary>
/// <param name="Carried">The number of frames forwarded.</param>
/// <param name="Bytes">Their size, with all headers.</param>
/// <param name="Lost">The number of frames dropped.</param>
internal readonly record struct LinkTotals(long Carried, long Bytes, long Lost);
