using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Movers;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Fetches the text of a catalog, within limits of size and time.</summary>
internal static class CatalogDownload
{
    internal const int MaxBytes = 1 << 20;

    /// <summary>The text at an HTTP or file URL.</summary>
    /// <exception cref="IOException">It is not available; the message says why.</exception>
    internal static string Read(string url, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out Uri? address)
            || address is not { Scheme: "https" or "http" or "file", UserInfo.Length: 0 })
        {
            throw new IOException("it is not an https, http or file URL without a login");
        }

        try
        {
            using Stream bytes =
                address.IsFile ? File.OpenRead(address.LocalPath) : Get(address, limit, cancellationToken);
            return TextDecoding.Read(bytes, MaxBytes);
        }
        catch (HttpRequestException failure)
        {
            string why = failure switch
            {
                { StatusCode: { } status } => $"the server answered {(int)status}",
                { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded } =>
                    $"it is larger than {MaxBytes >> 20} MiB",
                _ => failure.GetBaseException().Message,
            };
            throw new IOException(why, failure);
        }
        catch (OperationCanceledException late) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"it did not arrive within {limit.TotalSeconds} s", late);
        }
        catch (FormatException unusable)
        {
            throw new IOException($"it {unusable.Message}", unusable);
        }
    }

    private static MemoryStream Get(Uri address, TimeSpan limit, CancellationToken cancellationToken)
    {
        // Draining a stalled response would outlast the limit.
        using SocketsHttpHandler handler =
            new() { Proxy = new HttpTransport(new HttpOptions()).Proxy(), MaxResponseDrainSize = 0 };
        using HttpClient client = new(handler) { Timeout = limit, MaxResponseContentBufferSize = MaxBytes };
        using HttpRequestMessage request = new(HttpMethod.Get, address);
        using HttpResponseMessage response = client.Send(request, cancellationToken);
        response.EnsureSuccessStatusCode();
        MemoryStream bytes = new();
        response.Content.CopyTo(bytes, null, cancellationToken);
        bytes.Position = 0;
        return bytes;
    }
}
