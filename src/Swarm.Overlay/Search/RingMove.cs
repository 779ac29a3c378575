namespace Swarm.Overlay.Search;

/// <summary>
/// A 2-opt move in one ring: the links <c>A-B</c> and <c>C-D</c> are replaced by <c>A-C</c> and <c>B-D</c>, and the
/// segment from <c>B</c> to <c>C</c> is reversed. The ring remains a single cycle. <c>First</c> and <c>Second</c> are
/// the positions of <c>A</c> and <c>C</c>.
/// </summary>
internal readonly record struct RingMove(int Ring, int First, int Second, int A, int B, int C, int D);
