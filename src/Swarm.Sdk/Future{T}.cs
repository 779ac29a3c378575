using System.Runtime.CompilerServices;
using Swarm.Sdk.Functions.Results;

namespace Swarm.Sdk;

/// <summary>
/// The result that a function will return. A function that takes or captures it runs after its activity. The campaign's
/// program gets the value with <c>await</c>.
/// </summary>
/// <typeparam name="T">The type of the value.</typeparam>
public sealed class Future<T> : Future, IFuture<T>
{
    private readonly Lazy<T>? _staged;

    internal Future(Activity activity)
        : base(activity)
    {
    }

    internal Future(Lazy<T> staged)
        : base(null) => _staged = staged;

    /// <summary>The value, inside a function that has captured this future.</summary>
    /// <exception cref="SwarmException">It is read outside a function.</exception>
    public T Value => _staged is not null ? _staged.Value : throw new SwarmException(
        ErrorCode.CampaignInvalid,
        $"The Value of '{Printable.Of(Activity.Name, 60)}' exists only inside a function that captures it. Pass the "
        + "future itself, or await it.");

    Future IFuture<T>.Untyped => this;

    /// <summary>
    /// Waits for the value and downloads it. Without <see cref="Campaign.DispatchAsync(CancellationToken)"/>, this
    /// sends the steps so far, and the campaign stays open for further ones.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting; the campaign goes on.</param>
    /// <exception cref="FunctionException">The function has failed, or one that it depends on.</exception>
    /// <exception cref="SwarmException">The steps are invalid, or no agent is reachable.</exception>
    public Task<T> GetAsync(CancellationToken cancellationToken = default) =>
        _staged is null ? FutureReader.ReadAsync<T>(this, cancellationToken) : Task.FromResult(_staged.Value);

    /// <summary>Lets <c>await</c> call <see cref="GetAsync"/>.</summary>
    public TaskAwaiter<T> GetAwaiter() => GetAsync().GetAwaiter();

    /// <inheritdoc cref="Activity.On"/>
    public Future<T> On(string place) => Configure(activity => activity.On(place));

    /// <inheritdoc cref="Activity.Needs"/>
    public Future<T> Needs(double cores = 1, string? memory = null, int gpus = 0) =>
        Configure(activity => activity.Needs(cores, memory, gpus));

    /// <inheritdoc cref="Activity.Retry(int, double, double, TimeSpan)"/>
    public Future<T> Retry(int times, double memoryFactor = 1, double timeFactor = 1, TimeSpan backoff = default) =>
        Configure(activity => activity.Retry(times, memoryFactor, timeFactor, backoff));

    /// <inheritdoc cref="Activity.Within"/>
    public Future<T> Within(TimeSpan limit) => Configure(activity => activity.Within(limit));

    /// <inheritdoc cref="Activity.AutoSize"/>
    public Future<T> AutoSize(bool memory = true, bool time = true) =>
        Configure(activity => activity.AutoSize(memory, time));

    /// <inheritdoc cref="Activity.By"/>
    public Future<T> By(string plugin) => Configure(activity => activity.By(plugin));

    /// <inheritdoc cref="Activity.Repeatable"/>
    public Future<T> Repeatable() => Configure(activity => activity.Repeatable());

    /// <inheritdoc cref="Activity.AtMostOnce"/>
    public Future<T> AtMostOnce() => Configure(activity => activity.AtMostOnce());

    /// <inheritdoc cref="Activity.Uses"/>
    public Future<T> Uses(string instrument) => Configure(activity => activity.Uses(instrument));

    /// <summary>Declares that this call leaves its service as it is, so that a replay can leave it out.</summary>
    /// <exception cref="InvalidOperationException">It is no call of a service, or has been sent.</exception>
    public Future<T> ReadOnly()
    {
        if (Activity.Draft is not { SentAs: null, Service: { } call })
        {
            throw new InvalidOperationException("ReadOnly() is for a call of a service that no await has sent yet.");
        }

        call.Role = ServiceRole.Read;
        return this;
    }

    /// <inheritdoc cref="Activity.ReleaseFromSite"/>
    public Future<T> ReleaseFromSite() => Configure(activity => activity.ReleaseFromSite());

    /// <summary>
    /// Lets a map complete with the results of those calls that succeeded, in the order of their items. The campaign
    /// still ends as failed if a call fails.
    /// </summary>
    public Future<T> Survivors() => Configure(activity => activity.Survivors());

    /// <summary>Applies any other setting, as in <c>.Configure(a => a.Secret("token"))</c>.</summary>
    public Future<T> Configure(Action<Activity> settings)
    {
        settings(Activity);
        return this;
    }
}
