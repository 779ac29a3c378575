using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Campaign;

/// <summary><c>swarm campaign new</c>: writes a starter campaign.</summary>
internal static class NewCommand
{
    /// <summary>The command line's options.</summary>
    internal sealed record Options(string Folder);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> name = new("NAME") { Description = "The campaign's name and folder; '.' for this folder" };
        return binder.Bind(
            new Command("new", "Create a starter campaign that is ready to run and edit") { name },
            parsed => new Options(parsed.GetRequiredValue(name)),
            RunAsync);
    }

    internal static Task<int> RunAsync(Options options, CommandContext context, CancellationToken cancellationToken)
    {
        (string name, IReadOnlyList<string> notes) = Starter.Write(options.Folder);
        string file = Path.Combine(options.Folder, Starter.CampaignFile);
        context.Output.Write(new Report().Field("name", "campaign", name).Field("file", "file", file).WithQuiet(file));
        foreach (string note in notes)
        {
            context.Terminal.WriteMessage(note);
        }

        context.Terminal.WriteMessage($"Run it with: swarm campaign run {ShellWords.Quote(file)} --local");
        return Task.FromResult(ExitCode.Done);
    }
}
