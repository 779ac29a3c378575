using Spectre.Console;

namespace Swarm.Cli.Output;

/// <summary>Reads a secret, which must appear neither on a command line nor on the screen.</summary>
internal static class SecretPrompt
{
    /// <summary>Asks at a terminal, or else reads the first line of standard input; empty if there is none.</summary>
    internal static async Task<string> ReadAsync(Terminal terminal, string prompt, CancellationToken cancellationToken)
    {
        if (terminal.CanAsk)
        {
            TextPrompt<string> question = new TextPrompt<string>(Markup.Escape(prompt)).Secret().AllowEmpty();
            await using var newLine = cancellationToken.Register(() => terminal.WriteMessage(""));
            return (await question.ShowAsync(terminal.Console, cancellationToken)).Trim();
        }

        if (!Console.IsInputRedirected)
        {
            terminal.WriteMessage(prompt);
        }

        // An editor may have saved it with a byte order mark.
        return (await terminal.ReadLineAsync(cancellationToken)).TrimStart('\uFEFF');
    }
}
