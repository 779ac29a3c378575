using Swarm.Cli.Mcp.Processes;
using Swarm.Sdk;

namespace Swarm.Cli.Mcp.Tools;

/// <summary>The text that a tool returns.</summary>
internal sealed record ToolReply(string Text, bool IsError = false)
{
    /// <summary>The most characters in a reply.</summary>
    internal const int MaxLength = 20_000;

    /// <summary>The most characters of content, which leaves room for a closing remark.</summary>
    internal const int MaxContentLength = MaxLength - 500;

    /// <summary>A command's output, then its messages. Neither can crowd out the other.</summary>
    internal static ToolReply Of(CommandOutcome outcome)
    {
        string messages =
            Shorten(outcome.Messages, Math.Max(MaxContentLength / 2, MaxContentLength - outcome.Output.Length));
        string output = Shorten(outcome.Output, MaxContentLength - messages.Length);
        string end = outcome.ExitCode switch
        {
            null => "The command was stopped at its time limit. Ask for less, or raise timeout_seconds if the tool "
                + "has it.",
            ExitCode.Done => output.Length + messages.Length == 0 ? "There is no output." : "",
            int code => $"Exit code {code}.",
        };
        return new ToolReply(
            string.Join("\n\n", new[] { output, messages, end }.Where(part => part.Length > 0)),
            IsError: outcome.ExitCode != ExitCode.Done);
    }

    /// <summary>A text without its middle, if it is too long.</summary>
    internal static string Shorten(string text, int maxLength)
    {
        if (text.Length <= maxLength)
        {
            return text;
        }

        int half = (maxLength - OutputCapture.Gap.Length) / 2;
        int head = char.IsLowSurrogate(text[half]) ? half - 1 : half;
        int tail = char.IsLowSurrogate(text[^half]) ? half - 1 : half;
        return text[..head] + OutputCapture.Gap + text[^tail..];
    }
}
