using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;
using Xunit;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>Opens the state folder of a release, and compares the output of commands with that release's.</summary>
internal static class ReleasedState
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Asserts that today's JSON has every value of the released JSON.</summary>
    internal static void AssertContains(string released, JsonElement today, string name) =>
        AssertContains(Parse(released), Parse(today.GetRawText()), name);

    // The state folder was unpacked in another place, and paths of published files say where it is now.
    private static JsonNode? Parse(string json) =>
        JsonNode.Parse(Regex.Replace(json, "/[^\" ]*/(alpha|first|scope)/data/", "DATA/"));

    // Fields may be added. Every released one keeps its value, including the timestamps.
    private static void AssertContains(JsonNode? released, JsonNode? today, string path)
    {
        switch (released)
        {
            case JsonObject fields:
                Assert.All(fields, field => AssertContains(field.Value, today?[field.Key], $"{path}.{field.Key}"));
                break;
            case JsonArray items:
                Assert.True(items.Count == today?.AsArray().Count, $"{path} was {released} and is {today}");
                Assert.All(items, (item, index) => AssertContains(item, today![index], $"{path}[{index}]"));
                break;
            default:
                Assert.True(JsonNode.DeepEquals(released, today), $"{path} was {released} and is {today}");
                break;
        }
    }

    internal static async Task<string> FetchAsync(TestSwarm swarm, string reference)
    {
        string file = swarm.Home.File(Path.GetRandomFileName());
        (await swarm.RunAsync("data", "get", reference, file)).AssertSuccess();
        return File.ReadAllText(file);
    }

    internal static Task IssueNewCertificateAsync(string state, string issuerFolder, params string[] others) =>
        IssueNewCertificatesAsync(state, issuerFolder, others, []);

    // The fixture has no private keys. The agent gets a new key under a second root, as during 'swarm ca rotate'; the
    // released root stays trusted, so the signatures in the log are really checked against it.
    internal static async Task IssueNewCertificatesAsync(
        string state, string issuerFolder, string[] others, (string Name, string[] Groups, string Folder)[] users)
    {
        TimeProvider time = TimeProvider.System;
        IdentityFolder folder = IdentityFolder.OfAgent(state);
        TrustBundle released = SignedTrust.Parse(File.ReadAllText(folder.TrustFile)).Bundle;
        using ECDsa key = CertificateKeys.New();
        X509Certificate2 root = CertificateAuthority.NewRoot(key, released.Swarm, time);
        SignedTrust trust = SignedTrust.Sign(
            released with { Version = released.Version + 1, Roots = [.. released.Roots, root] }, [key]);
        Directory.CreateDirectory(issuerFolder);
        using CertificateIssuer issuer = new(
            new CertificateAuthority(released.Swarm, root.CopyWithPrivateKey(key), isRoot: true, time),
            new IssuanceStore(issuerFolder, time),
            OfflineIssuance.Rules,
            () => trust.Text,
            NullLogger.Instance,
            time);
        foreach (string agent in (string[])[state, .. others])
        {
            Directory.CreateDirectory(agent, OwnerOnly);
            using EnrolmentKeys keys = new(IdentityFolder.OfAgent(agent), isIssuer: false, NullLogger.Instance, time);
            keys.Save(
                await issuer.AdmitAsync(keys.Request(Path.GetFileName(agent)), default),
                TrustBundle.FingerprintOf(root));
        }

        foreach ((string name, string[] groups, string own) in users)
        {
            Directory.CreateDirectory(own, OwnerOnly);
            using EnrolmentKeys keys = new(IdentityFolder.OfUser(own), isIssuer: false, NullLogger.Instance, time);
            string certificate = await issuer.IssueAsync(
                new Principal(released.Swarm, PrincipalKind.User, name),
                CertificateKeys.ReadRequest(keys.Request(name).Request),
                CertificateIssuer.DefaultValidity,
                groups,
                default);
            keys.Save(new EnrolmentResult(certificate, IssuerGrant: null, trust.Text), TrustBundle.FingerprintOf(root));
        }
    }
}
