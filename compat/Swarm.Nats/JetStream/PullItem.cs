namespace Swarm.Nats.JetStream;

/// <summary>A pulled message, or a status that ends the pull.</summary>
/// <param name="Msg">The message, if <paramref name="Status"/> is 0.</param>
/// <param name="Status">The status code, or 0.</param>
/// <param name="Text">The status description.</param>
/// <param name="SizeBytes">The size counted against the queue's byte limit.</param>
internal readonly record struct PullItem<T>(NatsJSMsg<T> Msg, int Status, string Text, int SizeBytes)
{
    /// <summary>A local status: the connection, and with it the pull, was lost.</summary>
    internal const int ConnectionLost = -1;

    /// <summary>A local status: the server's heartbeats stopped.</summary>
    internal const int Silent = -2;

    /// <summary>A local status: the connection was closed permanently.</summary>
    internal const int Closed = -3;

    internal bool IsMessage => Status == 0;

    /// <summary>Whether a pull ended normally, by expiry or at the byte limit.</summary>
    internal bool IsOrderlyEnd => Status is 404 or 408
        || (Status == 409 && Text.Contains("Exceeds MaxBytes", StringComparison.OrdinalIgnoreCase));

    internal static PullItem<T> OfStatus(int status, string text) => new(default, status, text, 0);
}
