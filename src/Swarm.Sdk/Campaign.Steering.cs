using System.Runtime.ExceptionServices;
using Swarm.Sdk.Steering;

namespace Swarm.Sdk;

// What a campaign needs whose program awaits steps without dispatching it.
public sealed partial class Campaign
{
    private int _sent;
    private OpenCampaign? _open;

    // Its first steps are frozen then, so a second try would open another campaign with only the later ones.
    private ExceptionDispatchInfo? _failedOpening;

    /// <summary>
    /// Applies if its program awaits steps and is handed to the swarm, by <c>--detach</c> or a trigger. Set it before
    /// the first await.
    /// </summary>
    public DetachedProgram Detached { get; set; } = new();

    /// <summary>Guards its steps, since the async methods of a program may go on in any thread.</summary>
    internal Lock Gate { get; } = new();

    /// <summary>The steps that an open campaign has not sent yet. Those of any other are all of them.</summary>
    internal IReadOnlyList<Activity> Unsent => _sent == 0 ? _activities : _activities[_sent..];

    /// <summary>Whether its program has awaited a step without dispatching it.</summary>
    internal bool IsOpening { get; private set; }

    /// <summary>The id that <see cref="Authoring.LaterCampaigns"/> has given it; null for none.</summary>
    internal string? LaterId { get; set; }

    /// <summary>The client through which it opens; null for the default one.</summary>
    internal SwarmClient? Client { get; init; }

    internal static SwarmException AddedTooLate(string step) => new(
        ErrorCode.UnknownActivity,
        $"'{Printable.Of(step, 60)}' is not in the dispatched campaign. Do not leave it out with --until. To add "
        + "steps while the campaign runs, await them without calling DispatchAsync().");

    /// <summary>The campaign as an open one, which this makes it; null if it was dispatched whole.</summary>
    /// <param name="step">The step that the program needs that for.</param>
    /// <exception cref="SwarmException">It cannot be opened.</exception>
    internal OpenCampaign? OpenFor(string step)
    {
        if (Parent is not null)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"'{Printable.Of(step, 60)}' cannot be awaited. It is in the body of a block; await the block's "
                + "output, or write the loop in C#.");
        }

        lock (Gate)
        {
            _failedOpening?.Throw();
            if (_open is null && LatestRun is null)
            {
                Functions.Graph.NestedSteps.RefuseInFunctionHost();
                IsOpening = true;
                _open = Open();
                LatestRun = _open.Run;
            }

            return _open;
        }
    }

    internal void MarkSent() => _sent = _activities.Count;

    private OpenCampaign? ToClose() => HostedProgram.IsRunning || IsOpening ? OpenFor(Name) : null;

    private OpenCampaign Open()
    {
        try
        {
#pragma warning disable VSTHRD002 // The program must not change the steps meanwhile.
            return new(this, Opening.OfAsync(this, Client).GetAwaiter().GetResult());
#pragma warning restore VSTHRD002
        }
        catch (Exception failure)
        {
            _failedOpening = ExceptionDispatchInfo.Capture(failure);
            throw;
        }
    }

    private static async Task<CampaignRun> CloseAsync(OpenCampaign open, CancellationToken cancellationToken)
    {
        await open.CloseAsync(null, null).WaitAsync(cancellationToken).ConfigureAwait(false);
        return open.Run;
    }
}
