using System.Text.Json;

namespace Swarm.Tests;

/// <summary>Wraps a running <c>swarm campaign watch</c> and parses its output.</summary>
internal sealed class CampaignWatcher(ChildProgram program) : IAsyncDisposable
{
    /// <summary>The raw output lines so far.</summary>
    internal IReadOnlyList<string> Lines => program.Output;

    /// <summary>The changes received so far.</summary>
    internal IReadOnlyList<ChangeJson> Changes =>
        [.. Lines.Select(line => new ChangeJson(JsonElement.Parse(line)))];

    /// <summary>Waits for a change.</summary>
    internal async Task<ChangeJson> WaitForChangeAsync(Func<ChangeJson, bool> wanted, TimeSpan limit, string what)
    {
        await Until.HoldsAsync(() => Changes.Any(wanted) || program.HasExited, limit, what);
        return Changes.FirstOrDefault(wanted)
            ?? throw new InvalidOperationException(
                $"the watch ended without: {what}\n{string.Join('\n', program.Output)}\n"
                + string.Join('\n', program.Error));
    }

    /// <summary>Waits for the command to exit, which it does when the campaign ends.</summary>
    internal Task<CommandResult> WaitForExitAsync(TimeSpan limit) => program.WaitAsync(limit);

    public ValueTask DisposeAsync() => program.DisposeAsync();
}
