using System.CommandLine;
using Swarm.Cli.Output;

namespace Swarm.Cli.Campaign;

/// <summary>Warns of what a deletion entails, and at a terminal asks whether to go on.</summary>
internal static class DeletionPrompt
{
    internal static Option<bool> CreateOption() =>
        new("--yes") { Description = "Do not ask for confirmation at a terminal" };

    /// <summary>Returns whether to go on. A script is only warned.</summary>
    internal static async Task<bool> ConfirmAsync(
        string warning, bool isConfirmed, Terminal terminal, CancellationToken cancellationToken)
    {
        terminal.Warn([warning]);
        if (isConfirmed || !terminal.CanAsk)
        {
            return true;
        }

        await terminal.Error.WriteAsync("Continue? [y/N] ", cancellationToken);
        if ((await terminal.ReadLineAsync(cancellationToken)).ToUpperInvariant() is "Y" or "YES")
        {
            return true;
        }

        terminal.WriteMessage("Nothing was changed.");
        return false;
    }
}
