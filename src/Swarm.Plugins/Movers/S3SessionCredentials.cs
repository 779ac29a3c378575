using Amazon.Runtime;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Temporary credentials whose files are read for each request, because a transfer may outlast them.</summary>
internal sealed class S3SessionCredentials(S3Options store, string? secret) : AWSCredentials
{
    private volatile ImmutableCredentials _last = Read(store, secret);

    /// <inheritdoc/>
    public override ImmutableCredentials GetCredentials()
    {
        try
        {
            _last = Read(store, secret);
        }
        catch (SwarmException)
        {
            // A file is being replaced.
        }

        return _last;
    }

    private static ImmutableCredentials Read(S3Options store, string? secret) => new(
        store.AccessKeyId,
        secret ?? SecretFile.Read(store.SecretKeyFile, "movers.s3: secretKeyFile"),
        SecretFile.Read(store.SessionTokenFile, "movers.s3: sessionTokenFile"));
}
