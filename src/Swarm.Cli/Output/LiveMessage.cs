using Spectre.Console.Rendering;

namespace Swarm.Cli.Output;

/// <summary>
/// Lines above a live display, written as they are. The display is erased first, or the rest of a longer row would stay
/// beside them.
/// </summary>
internal sealed class LiveMessage(string lines) : Renderable
{
    private const string EraseBelow = "\e[0J";

    /// <inheritdoc/>
    protected override IEnumerable<Segment> Render(RenderOptions options, int maxWidth) =>
        [Segment.Control(EraseBelow + lines), Segment.LineBreak];
}
