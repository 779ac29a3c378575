using System.CommandLine;
using Swarm.Sdk;

namespace Swarm.Cli.Trigger;

/// <summary><c>swarm trigger pause</c>, <c>resume</c> and <c>remove</c>.</summary>
internal static class OrderCommand
{
    private sealed record Options(string Name, string Verb);

    internal static Command CreatePause(CommandBinder binder) =>
        Create(binder, "pause", "Start no campaigns for now; new files wait, and scheduled times are skipped");

    internal static Command CreateResume(CommandBinder binder) =>
        Create(binder, "resume", "Let a paused trigger start campaigns again");

    internal static Command CreateRemove(CommandBinder binder) =>
        Create(binder, "remove", "Remove a trigger; the campaigns that it started continue");

    private static Command Create(CommandBinder binder, string verb, string description)
    {
        Argument<string> name = new("NAME") { Description = "Name of the trigger" };
        return binder.Bind(
            new Command(verb, description) { name }, parsed => new Options(parsed.GetRequiredValue(name), verb),
            RunAsync);
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        context.Output.Write(
            TriggerReports.Of(await client.Triggers.ChangeAsync(options.Name, options.Verb, cancellationToken)));
        return ExitCode.Done;
    }
}
