using System.Runtime.ExceptionServices;
using Swarm.Sdk.Steering;

namespace Swarm.Sdk;

// What the program can do with a step while its campaign runs.
public sealed partial class Activity : Awaiting.IAwaitableStep
{
    /// <summary>
    /// Waits until it has completed. Without <see cref="Campaign.DispatchAsync(CancellationToken)"/>, this sends the
    /// steps so far, and the campaign stays open for further ones.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting; the step goes on.</param>
    /// <exception cref="StepException">It has failed or was canceled, or so has one that it depends on.</exception>
    /// <exception cref="SwarmException">The steps are invalid, or no agent is reachable.</exception>
    public Task WaitAsync(CancellationToken cancellationToken = default) =>
        StepReader.WaitAsync(this, Wanted.End, _ => Task.FromResult(true), cancellationToken);

    /// <summary>Makes it a set-up or a clean-up.</summary>
    /// <exception cref="SwarmException">It has been sent, or must not run again.</exception>
    internal Activity EachTime()
    {
        if (Unsent.StartsOnce)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"'{Printable.Of(Name, 60)}' sets up or cleans up, so each run needs it. Remove its AtMostOnce().");
        }

        Unsent.RunsEachTime = true;
        return this;
    }

    /// <summary>
    /// Cancels it unless it has ended, and skips the steps that depend on it. The campaign can still complete.
    /// </summary>
    /// <exception cref="SwarmException">The steps so far are invalid, or the campaign was dispatched.</exception>
    public void Cancel()
    {
        if (Campaign.IsDispatched)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"'{Printable.Of(Name, 60)}' cannot be canceled like this after DispatchAsync(). Remove that call, or "
                + "use SwarmClient.CancelActivitiesAsync.");
        }

        Campaign.WhenOpen(Name, open => open.Cancel(this), ExceptionDispatchInfo.Throw);
    }
}
