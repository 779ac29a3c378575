using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Sends requests with credentials and time limits, follows redirects and honors Retry-After.</summary>
internal sealed class HttpRequester(
    HttpTransport transport, HttpBackoff backoff, IReadOnlyList<HttpCredentialOptions> credentials, MoverTools tools)
{
    private const int MaxRedirects = 5;
    private const int MaxTries = 6;

    // After that the activity waits in the queue, where it holds no core.
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(15);

    /// <summary>Sends a request and returns once the response headers have arrived.</summary>
    /// <exception cref="SwarmException">The server is unreachable, or redirects too often.</exception>
    internal async Task<HttpResponseMessage> RequestAsync(
        DataRef.Uri remote, HttpMethod method, Action<HttpRequestMessage> prepare, CancellationToken cancellationToken)
    {
        Uri target = UrlOf(remote);

        // A login may set a cookie and redirect back. No other request, and so no other owner, gets that cookie.
        CookieContainer cookies = new();
        for (int hop = 0; hop <= MaxRedirects; hop++)
        {
            HttpResponseMessage response = await SendAsync(remote, target, method, Prepare, cancellationToken);
            if ((int)response.StatusCode is not (301 or 302 or 303 or 307 or 308)
                || response.Headers.Location is not { } location)
            {
                return response;
            }

            Keep(cookies, target, response);
            response.Dispose();
            target = Follow(remote, target, location);
        }

        throw new SwarmException(
            ErrorCode.BadReference,
            $"'{remote.Redacted}' is redirected more than {MaxRedirects} times; name the file itself");

        void Prepare(HttpRequestMessage request)
        {
            prepare(request);

            // Without this header a server may choose any encoding.
            request.Headers.AcceptEncoding.ParseAdd("identity");
            if (cookies.GetCookieHeader(target) is { Length: > 0 } header)
            {
                request.Headers.TryAddWithoutValidation("Cookie", header);
            }
        }
    }

    /// <summary>Runs one step of a transfer under the stall timeout.</summary>
    /// <exception cref="SwarmException">The step failed or timed out.</exception>
    internal async Task<T> WithStallTimeoutAsync<T>(
        DataRef.Uri remote, Func<CancellationToken, Task<T>> step, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(tools.StallTimeout, tools.Time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await step(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw TransientFailure(
                remote, $"no data was received for {tools.StallTimeout.TotalSeconds} s", Outage.SilentServer);
        }
        catch (HttpRequestException failure) when (failure.InnerException is AuthenticationException unproven)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"'{remote.Redacted}' has an untrusted certificate; if the site has its own authority, start the "
                + $"agent with SSL_CERT_FILE naming its certificate ({Printable.Of(unproven.Message)})",
                failure)
            {
                Facts = StatusFacts.Of(StatusCause.UntrustedCertificate),
            };
        }
        catch (HttpRequestException failure) when (failure.HttpRequestError == HttpRequestError.ProxyTunnelError)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"'{remote.Redacted}': the proxy refuses the connection (HTTP status {(int?)failure.StatusCode}); "
                + "check movers.http.proxy");
        }
        catch (HttpRequestException failure)
        {
            bool isUnreachable = failure.HttpRequestError
                is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError;
            throw isUnreachable
                ? new SwarmException(
                    ErrorCode.PeerUnreachable, $"'{remote.Redacted}' is unreachable: {Printable.Of(failure.Message)}")
                : TransientFailure(remote, Printable.Of(failure.Message), OutageOf(failure));
        }
        catch (IOException broken)
        {
            throw TransientFailure(remote, Printable.Of(broken.Message), OutageOf(broken));
        }
    }

    /// <summary>Creates the error for a transient transfer failure.</summary>
    internal static SwarmException TransientFailure(DataRef.Uri remote, string why, Outage? outage = null) =>
        new(ErrorCode.TransferFailed, $"'{Printable.Of(remote.Redacted)}': {why}") { Outage = outage };

    /// <summary>The facts of a server's answer. A refusal there is about credentials, not an agent's rules.</summary>
    internal static StatusFacts FactsOf(ErrorCode answer) =>
        StatusFacts.Of(answer == ErrorCode.NotAllowed ? StatusCause.AccessDenied : StatusCause.None);

    /// <summary>The outage that a broken connection shows; null if the server sent something invalid.</summary>
    internal static Outage? OutageOf(Exception failure) => failure.GetBaseException()
        is SocketException or HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded }
        ? Outage.SilentServer : null;

    /// <summary>The outage that a status shows; null if waiting would not change it.</summary>
    internal static Outage? OutageOf(int status) =>
        status is 408 or 423 or 425 or 429 or (>= 500 and not (501 or 505)) ? Outage.BusyServer : null;

    /// <summary>Throws unless the response has a success status.</summary>
    /// <exception cref="SwarmException">The request failed; the message names the remedy.</exception>
    internal static void RequireSuccess(HttpResponseMessage response, DataRef.Uri remote)
    {
        if (response.IsSuccessStatusCode)
        {
            return;
        }

        (ErrorCode code, string remedy) = (int)response.StatusCode switch
        {
            404 or 410 => (ErrorCode.InputMissing, "there is no such file"),
            401 or 403 => (ErrorCode.NotAllowed, "access is denied; renew the URL if it is signed, or give the "
                + "campaign's owner credentials in movers.http.credentials"),
            407 => (ErrorCode.PeerRefused, "the proxy requires a login; check movers.http.proxyUser"),
            >= 400 and < 500 and not (408 or 409 or 421 or 423 or 425 or 429) =>
                (ErrorCode.BadReference, "the server rejects the request; check the URL, and renew it if it is signed"),
            _ => (ErrorCode.TransferFailed, "the server is temporarily unable to serve it"),
        };
        throw new SwarmException(
            code, $"'{Printable.Of(remote.Redacted)}': {remedy} (HTTP status {(int)response.StatusCode})")
        {
            Outage = OutageOf((int)response.StatusCode),
            Facts = FactsOf(code),
        };
    }

    private async Task<HttpResponseMessage> SendAsync(
        DataRef.Uri remote,
        Uri url,
        HttpMethod method,
        Action<HttpRequestMessage> prepare,
        CancellationToken cancellationToken)
    {
        TimeSpan waited = TimeSpan.Zero;
        for (int tries = 0; ; tries++)
        {
            TimeSpan wait = backoff.Remaining(url);
            if (tries == MaxTries || waited + wait > s_longestWait)
            {
                throw new SwarmException(
                    ErrorCode.PeerUnreachable,
                    $"'{remote.Redacted}': the server is busy and asks to wait "
                    + $"{Math.Ceiling(wait.TotalSeconds)} s more")
                {
                    Outage = Outage.BusyServer,
                };
            }

            if (wait > TimeSpan.Zero)
            {
                waited += wait;
                await Task.Delay(wait + TimeSpan.FromMilliseconds(50), tools.Time, cancellationToken);
            }

            using HttpRequestMessage request = new(method, url);
            prepare(request);
            HttpCredentials.Apply(credentials, request);
            HttpResponseMessage response = await WithStallTimeoutAsync(
                remote,
                token => transport.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, token),
                cancellationToken);
            TimeSpan? pause = (int)response.StatusCode switch
            {
                429 => HttpTransport.RetryAfter(response, tools.Time) ?? TimeSpan.FromSeconds(1 << tries),
                403 or 503 => HttpTransport.RetryAfter(response, tools.Time),
                _ => null,
            };
            if (pause is null)
            {
                return response;
            }

            response.Dispose();
            backoff.Add(url, pause.Value);
        }
    }

    private static void Keep(CookieContainer cookies, Uri url, HttpResponseMessage response)
    {
        foreach (string cookie in response.Headers.TryGetValues("Set-Cookie", out IEnumerable<string>? all) ? all : [])
        {
            try
            {
                cookies.SetCookies(url, cookie);
            }
            catch (CookieException)
            {
                // It is malformed or for another domain, so a browser ignores it too.
            }
        }
    }

    private static Uri UrlOf(DataRef.Uri remote)
    {
        if (!Uri.TryCreate(remote.ToString(), UriKind.Absolute, out Uri? target) || target.Host.Length == 0)
        {
            throw new SwarmException(ErrorCode.BadReference, $"'{Printable.Of(remote.Redacted)}' is not a valid URL");
        }

        return target.UserInfo.Length == 0
            ? target
            : throw new SwarmException(
                ErrorCode.BadReference,
                "a URL with a password would be stored in the log, readable by all users; remove the password");
    }

    private static Uri Follow(DataRef.Uri remote, Uri from, Uri location)
    {
        if (!Uri.TryCreate(from, location, out Uri? next))
        {
            throw TransientFailure(remote, "the server redirects to an invalid URL");
        }

        bool isDowngrade = next.Scheme != Uri.UriSchemeHttps
            && (from.Scheme == Uri.UriSchemeHttps || next.Scheme != Uri.UriSchemeHttp);
        return isDowngrade
            ? throw new SwarmException(
                ErrorCode.PeerRefused,
                $"'{remote.Redacted}' is redirected to {next.Scheme}://{next.Host}, which is less safe; "
                + "name the file itself")
            : next;
    }
}
