namespace Swarm.Sdk.Steering;

/// <summary>Undoes a set-up, once.</summary>
/// <param name="add">Adds the step for that.</param>
internal sealed class CleanUp(Func<Activity> add) : IAsyncDisposable
{
    private Task? _done;

    public ValueTask DisposeAsync() => new(_done ??= add().EachTime().WaitAsync());
}
