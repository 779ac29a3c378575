using Swarm.Sdk.Steering;

namespace Swarm.Sdk;

// The holds of instruments.
public sealed partial class Campaign
{
    private readonly Dictionary<string, int> _holds = [];

    /// <summary>
    /// Waits until no other campaign has an instrument, and keeps it until the result is disposed or the campaign has
    /// ended: <c>await using var held = await c.HoldAsync("tem");</c>
    /// </summary>
    /// <remarks>
    /// This adds the steps <c>hold-NAME-N</c> and <c>release-NAME-N</c>, which run again in a resume. The release waits
    /// for the steps since the hold that use the instrument or are placed at its agent. A second hold of the same
    /// instrument waits for the release of the first.
    /// </remarks>
    /// <param name="instrument">A name in an agent's setting <c>instruments</c>.</param>
    /// <exception cref="SwarmException">No agent has the instrument.</exception>
    public async Task<IAsyncDisposable> HoldAsync(string instrument)
    {
        ArgumentNullException.ThrowIfNull(instrument);
        int number;
        lock (Gate)
        {
            _holds[instrument] = number = _holds.GetValueOrDefault(instrument) + 1;
        }

#pragma warning disable CA2007 // The steps belong on the program's thread.
        await Step("hold", instrument, number).Change(new(instrument, HoldChange.Take)).EachTime().WaitAsync();
#pragma warning restore CA2007
        return new CleanUp(() => Step("release", instrument, number).Change(new(instrument, HoldChange.Release)));
    }
}
