using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

/// <summary>
/// An object that stays alive on an agent until it is disposed or its campaign ends. Steps call it one at a time, in
/// the order in which the program has added them. If its process is lost, its further calls fail.
/// </summary>
/// <typeparam name="T">The type of the object.</typeparam>
public sealed class Service<T> : IAsyncDisposable
{
    private const int Restarts = 3;

    internal Service(Activity activity) => Activity = activity;

    /// <summary>The activity that is its process.</summary>
    public Activity Activity { get; }

    internal ServiceDraft Draft => Activity.Draft.Service!.Service;

    /// <summary>Declares that a new object can take its place, so that it starts again if it is lost.</summary>
    public Service<T> Stateless() => Recover(ServiceRecovery.Restart);

    /// <summary>
    /// Declares that its calls alone make its state, and act on nothing else. If it is lost, a new object gets the
    /// completed calls again, except those marked <c>ReadOnly()</c>.
    /// </summary>
    /// <remarks>
    /// The replay begins at a checkpoint if the class has the public methods <c>void SaveCheckpoint(string folder)</c>
    /// and <c>void LoadCheckpoint(string folder)</c>, or in Python <c>save_checkpoint</c> and <c>load_checkpoint</c>.
    /// </remarks>
    public Service<T> Replayable() => Recover(ServiceRecovery.Replay).Configure(activity => activity
        .Env(ServiceUse.ReplayVariable, "1").Checkpoint(ServiceUse.State).CheckpointEvery(TimeSpan.FromMinutes(1)));

    /// <inheritdoc cref="Activity.On"/>
    public Service<T> On(string place) => Configure(activity => activity.On(place));

    /// <summary>Reserves resources for as long as it lives. By default it reserves no core.</summary>
    /// <inheritdoc cref="Activity.Needs" path="/param"/>
    public Service<T> Needs(double cores = 0, string? memory = null, int gpus = 0) =>
        Configure(activity => activity.Needs(cores, memory, gpus));

    /// <inheritdoc cref="Activity.Conda"/>
    public Service<T> Conda(params string[] packagesOrFile) => Configure(activity => activity.Conda(packagesOrFile));

    /// <summary>Places it at an instrument, and lets each of its calls use that.</summary>
    /// <param name="instrument">A name in an agent's setting <c>instruments</c>.</param>
    public Service<T> Uses(string instrument)
    {
        Draft.Instrument = new(instrument);
        return On($"tag:{Draft.Instrument.Tag}");
    }

    /// <summary>Applies any other setting, as in <c>.Configure(a => a.Secret("token"))</c>.</summary>
    public Service<T> Configure(Action<Activity> settings)
    {
        settings(Activity);
        return this;
    }

    /// <summary>Lets it end after the calls so far. This does not wait for them.</summary>
    public ValueTask DisposeAsync()
    {
        if (!Draft.IsDisposed && !Activity.Campaign.IsDispatched)
        {
            Activity.Campaign.Step("end", Activity.Name).EndService(Draft);
        }

        return default;
    }

    private Service<T> Recover(ServiceRecovery recovery)
    {
        // The usual lease grows with the time that an activity has run, but a service is mostly idle.
        Draft.Recovery = recovery;
        if (Draft.Host.Lease == ServiceDraft.StatefulLease)
        {
            Activity.Lease(TimeSpan.FromSeconds(20));
        }

        return Configure(activity => activity.Retry(Restarts));
    }
}
