using Spectre.Console;
using Spectre.Console.Rendering;

namespace Swarm.Cli.Output;

/// <summary>A line above a live display. It erases the display first, or the rest of a longer row would stay beside it.</summary>
internal sealed class LiveMessage(string line) : Renderable
{
    private const string EraseBelow = "\e[0J";

    /// <inheritdoc/>
    protected override IEnumerable<Segment> Render(RenderOptions options, int maxWidth) =>
        [Segment.Control(EraseBelow), .. ((IRenderable)new Text(line)).Render(options, maxWidth), Segment.LineBreak];
}
