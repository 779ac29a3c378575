using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>Says why a campaign that is being followed waits, once for each reason. Most waits have no event.</summary>
internal sealed class WaitReporter(SwarmClient client, CommandContext context, string campaign)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(6);

    /// <summary>Whether this command runs the campaign's program, which counts as absent during its replay.</summary>
    internal bool HasProgram { get; init; }

    /// <summary>Asks the agent at an interval. It returns normally when it is canceled.</summary>
    /// <param name="first">The waits so far. An absent program is reported at once, since nothing may follow.</param>
    /// <param name="cancellationToken">Ends it.</param>
    internal async Task RunAsync(IReadOnlyList<CampaignWait> first, CancellationToken cancellationToken)
    {
        IReadOnlyList<CampaignWait> shown = [.. first.Where(wait => wait.IsForProgram && !HasProgram)];
        context.Terminal.WriteMessage(shown.SelectMany(one => one.Lines));
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(s_interval, context.Time, cancellationToken);
                IReadOnlyList<CampaignWait> waits = await client.ListWaitsAsync(campaign, cancellationToken);
                waits = [.. waits.Where(wait => !(wait.IsForProgram && HasProgram))];
                if (shown.Any(IsStall) && !waits.Any(IsStall))
                {
                    context.Terminal.WriteMessage("The wait is over.");
                }

                context.Terminal.WriteMessage(waits.ExceptBy(shown.Select(KeyOf), KeyOf).SelectMany(one => one.Lines));
                shown = waits;
            }
            catch (Exception failure) when (failure is SwarmException or OperationCanceledException)
            {
                // The watch reports an agent that does not answer.
            }
        }
    }

    private static bool IsStall(CampaignWait wait) => wait.Remedy.Length > 0;

    // The explanation of a queue has counts and times that keep changing.
    private static (string, WaitKind?, string?) KeyOf(CampaignWait wait) =>
        IsStall(wait) ? (wait.Remedy, null, null) : ("", wait.Facts.Wait?.Kind, wait.Facts.Wait?.Subject);
}
