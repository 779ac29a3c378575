using System.CommandLine;
using Swarm.Cli.Ca;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Site;

/// <summary><c>swarm site link</c>: uses another site's invitation.</summary>
internal static class LinkCommand
{
    private const string FromInput = "-";

    private sealed record Options(string Token, SiteQuota Quota, IReadOnlyList<string> Addresses);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> token = new("TOKEN")
        {
            Description = "Token from 'swarm site invite'; '-' reads it from standard input, which hides it from 'ps'",
        };
        QuotaOptions quota = new("Where the other site is reached (repeatable; default: the addresses in the token)");
        return binder.Bind(
            quota.AddTo(new Command("link", "Link this site to the one that issued a token") { token }),
            parsed => new Options(
                parsed.GetRequiredValue(token), quota.Read(parsed)(SiteQuota.Default), quota.Addresses(parsed)),
            RunAsync);
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        string token = options.Token;
        if (token == FromInput)
        {
            char[] text = new char[SiteClient.MaxTokenLength + 1];
            token = new string(text, 0, await context.Terminal.Input.ReadBlockAsync(text, cancellationToken));

            // Standard input is read as UTF-8, which makes these of the mark of a UTF-16 file.
            token = token.TrimStart('\uFFFD');
        }
        else
        {
            CommandLineRedactor.Erase(token);
        }

        using SwarmClient client = context.Connect();
        context.Output.Write(
            SiteReports.Of(await client.Sites.LinkAsync(token, options.Quota, options.Addresses, cancellationToken)));
        return ExitCode.Done;
    }
}
