using System.CommandLine;
using Swarm.Analysis.Client;
using Swarm.Cli.Help;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Completion;

/// <summary>Asks a running agent for the names of campaigns, activities, steps and agents. It starts none.</summary>
internal sealed class NameSource(CommandContext context)
{
    private const int MaxCampaigns = 100;
    private const int MaxActivities = 1000;
    private const string Last = "last";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(3);

    /// <summary>The names that fit the place of a word; none if no agent answers in time.</summary>
    /// <param name="command">The command.</param>
    /// <param name="option">The option whose value the word is; null if it is an argument.</param>
    /// <param name="given">The arguments before it.</param>
    /// <param name="word">What the user has typed of it.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    internal async Task<IReadOnlyList<string>> ReadAsync(
        Command command, Option? option, string[] given, string word, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(s_timeout, context.Time);
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        string campaign = given.FirstOrDefault(Last);
        string path = HelpWithExamples.PathOf(command);
        try
        {
            return (option?.Name ?? command.Arguments.FirstOrDefault()?.Name, given.Length) switch
            {
                ("--resume" or "--continue", _) or ("CAMPAIGN", 0) => await CampaignsAsync(word, limit.Token),
                ("--step", _) => await StepsAsync(campaign, limit.Token),
                ("--on", _) or ("AGENT", _) => await AgentsAsync(limit.Token),
                ("NAME", 0) when path is "swarm agent evict" or "swarm agent pardon" => await AgentsAsync(limit.Token),
                ("NAME", 0) when path.StartsWith("swarm agent ", StringComparison.Ordinal) =>
                    [.. context.Locator.Local().Select(agent => agent.Text)],
                ("ACTIVITY", 0) when word.Split('/', 2) is [string named, string start] =>
                    [.. (await ActivitiesAsync(named, start, limit.Token)).Select(name => $"{named}/{name}")],
                ("ACTIVITY", 0 or 1) => await ActivitiesAsync(campaign, word, limit.Token),
                _ => [],
            };
        }
        catch (Exception failure) when (failure is SwarmException or FormatException or OperationCanceledException)
        {
            return [];
        }
    }

    // Ids are offered only once the user has begun one, because they would bury the names.
    private async Task<string[]> CampaignsAsync(string word, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        IReadOnlyList<CampaignSummary> campaigns = await client.ListCampaignsAsync(MaxCampaigns, cancellationToken);
        IEnumerable<string> ids = word.Length > 0 ? campaigns.Select(one => one.Id) : [];
        return [Last, .. campaigns.Select(one => one.Name), .. ids];
    }

    private async Task<string[]> ActivitiesAsync(string campaign, string start, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        return await client.ListActivitiesAsync(campaign, new ActivityFilter { Name = $"{start}*" }, cancellationToken)
            .Take(MaxActivities).Select(one => one.Name).ToArrayAsync(cancellationToken);
    }

    private async Task<string[]> StepsAsync(string campaign, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        return [.. (await client.ReadDefinitionAsync(campaign, cancellationToken)).Steps.Select(step => step.Name)];
    }

    private async Task<string[]> AgentsAsync(CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        return [.. (await client.AgentsAsync(all: false, cancellationToken)).Agents.Select(one => one.Agent)];
    }
}
