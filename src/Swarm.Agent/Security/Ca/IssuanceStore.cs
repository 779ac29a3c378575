using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Security.Ca;

/// <summary>
/// An issuer's records: outstanding tokens, by the digest of their secret, and issued certificates. Each change takes a
/// file lock, because a command and an agent may write concurrently.
/// </summary>
internal sealed class IssuanceStore(string folder, TimeProvider time)
{
    private const int MaxTokens = 10_000;
    private const int MaxCertificates = 100_000;

    // Serializes callers in this process, so that only other processes cause lock retries.
    private static readonly SemaphoreSlim s_processLock = new(1);
    private static readonly TimeSpan s_lockTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    private string Tokens => Path.Combine(folder, "tokens.jsonl");

    private string Certificates => Path.Combine(folder, "issued.jsonl");

    /// <summary>The unexpired tokens, including used ones.</summary>
    internal IReadOnlyList<IssuedToken> ReadTokens() =>
        [.. Read<IssuedToken>(Tokens).Where(token => token.Until > time.GetUtcNow())];

    /// <summary>The unexpired certificates issued here.</summary>
    internal IReadOnlyList<IssuedCertificate> ReadCertificates() =>
        [.. Read<IssuedCertificate>(Certificates).Where(one => one.NotAfter > time.GetUtcNow())];

    /// <summary>Records a token.</summary>
    internal Task AddAsync(IssuedToken token, CancellationToken cancellationToken) =>
        ChangeAsync(
            () =>
            {
                Write<IssuedToken>(Tokens, [.. ReadTokens().TakeLast(MaxTokens - 1), token]);
                return true;
            },
            cancellationToken);

    /// <summary>Deletes expired invitations, because a leaked one could still decrypt its stored key.</summary>
    internal Task DeleteExpiredParcelsAsync(CancellationToken cancellationToken) =>
        !Read<IssuedToken>(Tokens).Exists(token => token.Parcel is not null && token.Until <= time.GetUtcNow())
            ? Task.CompletedTask
            : ChangeAsync(
                () =>
                {
                    Write(Tokens, ReadTokens());
                    return true;
                },
                cancellationToken);

    /// <summary>Records a certificate.</summary>
    internal Task AddAsync(IssuedCertificate certificate, CancellationToken cancellationToken) =>
        ChangeAsync(
            () =>
            {
                Write<IssuedCertificate>(
                    Certificates, [.. ReadCertificates().TakeLast(MaxCertificates - 1), certificate]);
                return true;
            },
            cancellationToken);

    /// <summary>Redeems a token for a key and name. A refused request leaves the token unchanged.</summary>
    /// <param name="hash">The digest of the token's secret.</param>
    /// <param name="key">The digest of the key.</param>
    /// <param name="name">The requested name.</param>
    /// <param name="require">Throws to refuse the request.</param>
    /// <param name="cancellationToken">Cancels the wait for the lock.</param>
    /// <returns>The token; null if it is unknown, expired or used up.</returns>
    internal Task<IssuedToken?> RedeemAsync(
        Digest hash, Digest key, string name, Action<IssuedToken> require, CancellationToken cancellationToken) =>
        ChangeAsync(
            () =>
            {
                List<IssuedToken> tokens = [.. ReadTokens()];
                int at = tokens.FindIndex(token => token.Hash == hash.ToString());
                TokenBearer bearer = new(key.ToString(), name);
                if (at < 0 || (tokens[at].Name ?? name) != name)
                {
                    return null;
                }

                bool isRetry = tokens[at].Bearers.Contains(bearer);
                if (!isRetry && tokens[at].Bearers.Count >= tokens[at].Uses)
                {
                    return null;
                }

                require(tokens[at]);
                if (!isRetry)
                {
                    tokens[at] = tokens[at] with { Bearers = [.. tokens[at].Bearers, bearer] };
                    Write<IssuedToken>(Tokens, tokens);
                }

                return tokens[at];
            },
            cancellationToken);

    private async Task<T> ChangeAsync<T>(Func<T> change, CancellationToken cancellationToken)
    {
        await s_processLock.WaitAsync(cancellationToken);
        try
        {
            await using FileStream lockFile = await LockAsync(cancellationToken);
            return change();
        }
        finally
        {
            s_processLock.Release();
        }
    }

    private async Task<FileStream> LockAsync(CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        string path = Path.Combine(folder, "desk.lock");
        while (true)
        {
            try
            {
                return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException e) when (time.GetElapsedTime(began) >= s_lockTimeout)
            {
                throw new SwarmException(
                    ErrorCode.NotReady, $"'{path}' is held by another process: try again in a moment", e);
            }
            catch (IOException)
            {
                await Task.Delay(s_pause, time, cancellationToken);
            }
        }
    }

    private static List<T> Read<T>(string path)
    {
        try
        {
            return File.Exists(path)
                ? [.. File.ReadAllLines(path).Select(line => JsonSerializer.Deserialize(line, JsonOf<T>())!)]
                : [];
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused, $"'{path}' cannot be read ({e.Message}): restore it, or remove it", e);
        }
    }

    private static void Write<T>(string path, IReadOnlyList<T> lines) => DurableFile.Replace(
        path, string.Concat(lines.Select(line => JsonSerializer.Serialize(line, JsonOf<T>()) + "\n")));

    private static JsonTypeInfo<T> JsonOf<T>() => (JsonTypeInfo<T>)IssuanceJson.Default.GetTypeInfo(typeof(T))!;
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(InvitationParcel))]
[JsonSerializable(typeof(IssuedToken))]
[JsonSerializable(typeof(IssuedCertificate))]
internal sealed partial class IssuanceJson : JsonSerializerContext;
