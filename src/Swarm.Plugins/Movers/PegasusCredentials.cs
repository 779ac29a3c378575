using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// Reads Pegasus' <c>credentials.conf</c>: a section <c>[SITE]</c> has an endpoint, and <c>[USER@SITE]</c> has keys.
/// </summary>
internal static partial class PegasusCredentials
{
    /// <summary>The entry with the endpoint and key id of <c>USER@SITE</c>, and the secret key.</summary>
    /// <exception cref="SwarmException">The file is unusable or lacks one of them.</exception>
    internal static (S3Options Store, string Secret) Read(S3Options entry, string identity)
    {
        Dictionary<(string Section, string Key), string> values = [];
        string section = "";
        foreach (string line in SecretFile.ReadText(entry.PegasusCredentialsFile, "movers.s3: pegasusCredentialsFile")
            .Split(['\r', '\n'], StringSplitOptions.TrimEntries))
        {
            if (line is ['[', .. var name, ']'])
            {
                section = name;
            }
            else if (line.Split(['=', ':'], 2, StringSplitOptions.TrimEntries) is [{ } key, { } value])
            {
                values[(section, key.ToLowerInvariant())] = value;
            }
        }

        string Required(string within, string key) => values.GetValueOrDefault((within, key))
            ?? throw new SwarmException(
                ErrorCode.NotAllowed,
                $"'{entry.PegasusCredentialsFile}' has no {key} in a section [{Printable.Of(within)}]; add it");
        string site = identity[(identity.LastIndexOf('@') + 1)..];
        string endpoint = Required(site, "endpoint");
        string region = values.GetValueOrDefault((site, "region"))
            ?? (AwsRegion().Match(endpoint) is { Success: true } aws ? aws.Groups[1].Value : entry.Region);
        return (
            entry with { Endpoint = endpoint, Region = region, AccessKeyId = Required(identity, "access_key") },
            Required(identity, "secret_key"));
    }

    [GeneratedRegex(@"//s3[.-]([a-z0-9-]+)\.amazonaws\.com")]
    private static partial Regex AwsRegion();
}
