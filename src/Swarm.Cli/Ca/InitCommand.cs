using System.CommandLine;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Users;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca init</c>: creates the CA of a new swarm.</summary>
internal static class InitCommand
{
    private const string DefaultTitle = "swarm";

    /// <summary>The command's options.</summary>
    internal sealed record Options(string? Folder, string Title, string Owner);

    internal static Command Create(CommandBinder binder)
    {
        Option<string?> folder = CaOptions.Folder();
        Option<string> title = new("--title")
        {
            Description = "Display name of the swarm",
            HelpName = "TEXT",
            DefaultValueFactory = _ => DefaultTitle,
        };
        Option<string> owner = new("--owner")
        {
            Description = "Your user name, as the swarm's founder and operator (default: your account's name)",
            HelpName = "NAME",
            DefaultValueFactory = _ => UserCommand.NameOfAccount(),
        };
        return binder.Bind(
            new Command(
                "init",
                "Create a swarm's certificate authority (CA). Its key is stored in a folder that only you can read; "
                + "'swarm ca save' gives it a second copy. Then enrol the first agent: 'swarm ca token "
                + "--issuer --for NAME'")
            {
                folder,
                title,
                owner,
            },
            parsed => new Options(parsed.GetValue(folder), parsed.GetValue(title)!, parsed.GetValue(owner)!),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        CaOptions.RequireNames(options.Owner);
        string folder = Path.GetFullPath(options.Folder ?? new CaFolders(context).Authority);
        Authority.Create(folder, options.Title, context.Time);
        AuthorityReport made = EnrolmentAdmin.OfAuthority(folder, context.Time).Report;
        string? taken = HostEnrolment.UserIn(context.Locator.UserFolder);
        if (taken is null)
        {
            await UserCommand.MakeAsync(Founder(options.Owner, folder), context, cancellationToken);
        }

        context.Output.Write(new Report()
            .Field("folder", "CA folder", made.Folder)
            .Field("title", "title", made.Title)
            .Field("swarm", "swarm", made.Swarm)
            .Field("fingerprint", "fingerprint", made.Fingerprint)
            .Field("notAfterMicros", "valid until", Cell.Of(made.NotAfter))
            .Field("owner", "founded by", taken is null ? options.Owner : "not created yet")
            .WithQuiet(made.Fingerprint));
        context.Terminal.WriteMessage(taken is null
            ? $"You are its user '{options.Owner}' ({context.Locator.UserFolder}): agents run your campaigns, and no "
                + "other user's unless their 'allow' rules permit it."
            : $"This account is user '{taken}' of another swarm. Create the founder in another folder: swarm ca user "
                + $"{options.Owner} --group {UserGroups.Founders} --operator --to DIR.");
        context.Terminal.WriteMessage(
            "Next, on the host of the first agent, which will enrol the others: swarm ca token --issuer --for NAME, "
            + "then swarm ca join TOKEN.");
        return ExitCode.Done;
    }

    internal static UserCommand.Options Founder(string name, string folder) => new(
        name,
        [UserGroups.Founders, UserGroups.Operators],
        EnrolmentAdmin.LongestValidity,
        folder,
        To: null);
}
