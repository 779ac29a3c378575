using System.CommandLine;
using System.Text;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Activity;

/// <summary><c>swarm activity logs</c>: prints an activity's stdout and stderr, from whichever agent ran it.</summary>
internal static class LogsCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(LogQuery Query);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string[]> activity = ActivitySelector.CreateArgument();
        Option<bool> follow = new("--follow", "-f") { Description = "Keep streaming until the attempt ends" };
        Option<int> lines = new("--lines", "-n")
        {
            Description = "Number of lines to show from the end; 0 for all",
        };
        Option<int> attempt = new("--attempt") { Description = "Attempt number, from 1; 0 for the latest" };
        return binder.Bind(
            new Command("logs", "Show an activity's stdout and stderr") { activity, follow, lines, attempt },
            parsed =>
            {
                ActivitySelector selected = ActivitySelector.Parse(parsed.GetRequiredValue(activity));
                return new Options(new LogQuery(
                    selected.Campaign,
                    selected.Activity,
                    parsed.GetValue(attempt),
                    parsed.GetValue(follow),
                    parsed.GetValue(lines)));
            },
            BrokenPipeGuard.Wrap<Options>(RunAsync));
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        Decoder output = Encoding.UTF8.GetDecoder();
        Decoder error = Encoding.UTF8.GetDecoder();
        bool isSilent = true;
        await foreach (LogPiece piece in client.LogsAsync(options.Query, cancellationToken))
        {
            isSilent = false;
            string text = Decode(piece.IsError ? error : output, piece.Content.Span);
            if (context.Form == OutputForm.Json)
            {
                context.Output.WriteEvent(
                    new Report().Field("isError", "", Cell.Of(piece.IsError)).Field(
                        "text", "", new Cell(text, text)), text);
            }
            else
            {
                TextWriter writer = piece.IsError ? context.Terminal.Error : context.Terminal.Output;
                await writer.WriteAsync(text.AsMemory(), cancellationToken);
                await writer.FlushAsync(cancellationToken);
            }
        }

        if (isSilent)
        {
            await ExplainSilenceAsync(options.Query, client, context, cancellationToken);
        }
        else if (options.Query.Follow
            && (await client.ShowActivityAsync(options.Query.Campaign, options.Query.Activity, cancellationToken))
                .Summary is { } now && !now.State.IsFinal())
        {
            context.Terminal.WriteMessage($"This attempt has ended, and '{Printable.Of(now.Name, 60)}' runs again. "
                + "'swarm campaign logs --follow' follows every attempt.");
        }

        return ExitCode.Done;
    }

    // An empty log would suggest that the program ran silently, so report if it never ran.
    private static async Task ExplainSilenceAsync(
        LogQuery query, SwarmClient client, CommandContext context, CancellationToken cancellationToken)
    {
        ActivitySummary activity = (await client.ShowActivityAsync(
            query.Campaign, query.Activity, cancellationToken)).Summary;
        if (activity.IsReused)
        {
            context.Terminal.WriteMessage(
                $"'{Printable.Of(activity.Name, 60)}' reused an earlier result; its log is in the campaign that ran "
                + "it.");
        }
        else if (activity.Agent.Length == 0)
        {
            context.Terminal.WriteMessage($"'{Printable.Of(activity.Name, 60)}' has not run: it is "
                + $"{activity.State.ToString().ToLowerInvariant()}.");
        }
        else if (query.Attempt == 0 && await client.Copies.FindMissingAsync(
            query.Campaign, [query.Activity], onlyOfAbsent: false, cancellationToken) is [{ IsLost: true } lost])
        {
            // A silent program leaves no log either, so only the outputs show the loss.
            context.Terminal.WriteMessage($"The outputs of '{Printable.Of(activity.Name, 60)}' are {lost.Whereabouts}, "
                + "and no log is there: if it printed anything, that is lost too.");
        }
    }

    /// <summary>A chunk may end within a character; the decoder keeps the rest for the next chunk.</summary>
    private static string Decode(Decoder decoder, ReadOnlySpan<byte> bytes)
    {
        char[] characters = new char[decoder.GetCharCount(bytes, flush: false)];
        int count = decoder.GetChars(bytes, characters, flush: false);
        return new string(characters, 0, count);
    }
}
