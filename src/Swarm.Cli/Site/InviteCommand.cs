using System.CommandLine;
using Swarm.Cli.Ca;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Site;

/// <summary><c>swarm site invite</c>: prints a token with which another site links itself to this one.</summary>
internal static class InviteCommand
{
    private sealed record Options(SiteStatus Site, string? OwnName, TimeSpan Valid);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> name = new("SITE") { Description = "Name of the site to invite" };
        Option<string?> own = new("--as")
        {
            Description = "Name of this site; needed once, for its first link",
            HelpName = "NAME",
        };
        Option<TimeSpan> valid = CaOptions.Span("--valid", "How long the token can be used", TimeSpan.FromDays(1));
        QuotaOptions quota =
            new("Where the other site reaches an agent of this one (repeatable; default: every agent)");
        Command command = new(
            "invite",
            "Print a single-use token for the operator of another site. That site opens the connections, so invite "
            + "from the site that can be reached")
        {
            name,
            own,
            valid,
        };
        return binder.Bind(
            quota.AddTo(command),
            parsed => new Options(
                new(parsed.GetRequiredValue(name), "", quota.Read(parsed)(SiteQuota.Default), quota.Addresses(parsed)),
                parsed.GetValue(own),
                parsed.GetValue(valid)),
            RunAsync);
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        string own = options.OwnName ?? (await client.Sites.ListAsync(cancellationToken)).Name;
        DateTimeOffset expires = context.Time.GetUtcNow() + options.Valid;
        string token = await client.Sites.InviteAsync(
            options.Site,
            own.Length > 0 ? own : throw new FormatException("This site has no name yet. Give it one with --as NAME."),
            expires,
            cancellationToken);

        // Standard output has only the token, so that it can be piped.
        (context.Form == OutputForm.Json ? context.Output : new QuietOutput(context.Terminal.Output)).Write(new Report()
            .Field("token", "", token)
            .Field("site", "", options.Site.Name)
            .Field("expiresMicros", "", Cell.Of(expires))
            .WithQuiet(token));
        context.Terminal.WriteMessage(
            $"The operator of {options.Site.Name} runs 'swarm site link -' with this token. Keep it secret.");
        return ExitCode.Done;
    }
}
