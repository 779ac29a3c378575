namespace Swarm.Dashboard.Pages;

/// <summary>A part of a page that may be unavailable while the rest is shown.</summary>
/// <param name="Error">Why there is no value; null if the call succeeded.</param>
public sealed record Fetched<T>(T? Value, string? Error);

/// <summary>Reads optional parts of a page.</summary>
internal static class Fetched
{
    // Such a call can depend on an agent that has just failed.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    internal static Task<Fetched<T>> OfAsync<T>(
        Func<CancellationToken, Task<T>> read, TimeProvider time, CancellationToken cancellationToken) =>
        OfAsync(read, s_timeout, time, cancellationToken);

    internal static async Task<Fetched<T>> OfAsync<T>(
        Func<CancellationToken, Task<T>> read, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(timeout, time);
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return new Fetched<T>(await read(limit.Token), null);
        }
        catch (SwarmException failure)
        {
            return new Fetched<T>(default, Display.Format.Sentence(failure.Message));
        }
        catch (Exception) when (late.IsCancellationRequested)
        {
            return new Fetched<T>(default, $"There was no answer within {timeout.TotalSeconds} s.");
        }
    }
}
