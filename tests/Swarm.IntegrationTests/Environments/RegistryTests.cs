using Microsoft.AspNetCore.Http;
using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Movers;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Environments;

/// <summary>Images from a registry on loopback.</summary>
[Trait("Tier", "Full")]
public sealed class RegistryTests : EnvironmentTestBase
{
    private const string Password = "open-sesame";
    private const string PasswordHash = "$2b$04$dahWrBngc7ge0nryTfMBn.hEi94dFeuUuY8aWWo10zyI9YyUwI1LS";

    private readonly int _port = LoopbackPort.Reserve();

    private string Host => $"127.0.0.1:{_port}";

    private string Image => $"docker://{Host}/lab/tool:1";

    [RequiresTool("docker-registry", "skopeo", "podman", "runc", "apptainer")]
    public async Task One_agent_pulls_an_image_and_another_gets_it_without_the_registry()
    {
        TestSite alpha = SiteWith("alpha", PrivatePodman.OptionsIn(Folder));
        TestSite beta = SiteWith("beta", LocalApptainer.Options);
        string digest;
        await using (await StartAsync(""))
        {
            digest = await PushAsync("one", "v2s2");
            RunOrder[] both = [Orders.Single(In(Image, "shell")), Orders.Single(In(Image, "pbs"))];

            Assert.Equal(["one", "one"], await Task.WhenAll(both.Select(order => RunAsync(alpha, order))));
            Assert.Equal($"image: {Image}@{digest}", FiguresOf(alpha, both[0]).Environment);
            Assert.Single(both, order => FiguresOf(alpha, order).StagedBytes > 0);
        }

        Assert.Equal("one", await RunAsync(beta, In($"{Image}@{digest}", "shell")));
        ActivityOutcome.Failed byTag = await beta.Fail(Orders.Single(In(Image, "shell")));
        Assert.Contains("connection refused", byTag.Message, StringComparison.Ordinal);
    }

    [RequiresTool("docker-registry", "skopeo", "podman", "runc")]
    public async Task A_tag_that_has_moved_prevents_reuse()
    {
        TestSite site = SiteWith("alpha", PrivatePodman.OptionsIn(Folder));
        await using ToolDaemon registry = await StartAsync("");
        await PushAsync("one", "oci");
        RunOrder first = Orders.Single(In(Image, "shell"));
        await site.Succeed(first);
        Assert.Equal("", await ResumeAsync(site, first));

        await PushAsync("two", "oci");

        Assert.Equal("its modules, conda packages or image changed", await ResumeAsync(site, first));
        Assert.Equal("two", await RunAsync(site, first.Spec));
    }

    [RequiresTool("docker-registry", "skopeo", "podman", "runc")]
    [Trait("Run", "CI")]
    public async Task Credentials_and_what_they_pulled_are_only_for_their_owners()
    {
        RegistryOptions login = new()
        {
            Prefix = $"{Host}/lab",
            Owners = ["ada"],
            User = "lab",
            PasswordFile = WritePrivate("password", Password),
            Insecure = true,
        };
        TestSite alpha = SiteWith("alpha", PrivatePodman.OptionsIn(Folder), login);
        TestSite beta = SiteWith("beta", PrivatePodman.OptionsIn(Folder), login);
        await using ToolDaemon registry = await StartAsync(
            $"auth: {{htpasswd: {{realm: lab, path: {Folder.Write("users", $"lab:{PasswordHash}\n")}}}}}");
        string digest = await PushAsync("one", "oci");

        Assert.Equal("one", await RunAsync(alpha, Of("ada", In(Image, "shell"))));
        string refusal = (await alpha.Fail(Of("eve", In($"{Image}@{digest}", "shell")))).Message;
        Assert.Contains("authentication required", refusal, StringComparison.Ordinal);
        Assert.StartsWith(
            $"execution.registries does not list localhost:{_port}/lab/tool",
            (await alpha.Fail(Of("ada", In($"docker://localhost:{_port}/lab/tool:1", "shell")))).Message,
            StringComparison.Ordinal);

        // The registry keeps the manifest and loses the layers.
        Directory.Delete(Folder.Below("store/docker/registry/v2/repositories/lab/tool/_layers"), recursive: true);
        Assert.Equal("one", await RunAsync(beta, Of("ada", In(Image, "shell"))));
    }

    [RequiresTool("docker-registry", "skopeo", "podman", "runc")]
    public async Task A_registry_with_TLS_is_verified_and_read_with_an_anonymous_token()
    {
        using TestPki pki = new(Folder.Path);
        int anonymous = 0;
        await using WebHost tokens = await WebHost.StartAsync(
            http =>
            {
                Interlocked.Add(ref anonymous, http.Request.Headers.Authorization.Count == 0 ? 1 : 0);
                return http.Response.WriteAsync("""{"token": "any"}""");
            },
            pki.Server);
        await using ToolDaemon registry = await StartAsync(
            $"auth: {{silly: {{realm: 'https://127.0.0.1:{tokens.Port}/token', service: lab}}}}",
            $", tls: {{certificate: {Folder.Below("server.pem")}, key: {Folder.Below("server.key")}}}");
        await PushAsync("one", "oci");
        TestSite strict = Net.Add("beta", PrivatePodman.OptionsIn(Folder));

        string refusal = (await strict.Fail(Orders.Single(In(Image, "shell")))).Message;

        Assert.Contains("certificate signed by unknown authority", refusal, StringComparison.Ordinal);
        Assert.Contains("SSL_CERT_FILE", refusal, StringComparison.Ordinal);
        Assert.Equal(0, anonymous);
        Assert.Equal("one", await RunAsync(SiteWith("alpha", PrivatePodman.OptionsIn(Folder)), In(Image, "shell")));
        Assert.NotEqual(0, anonymous);
    }

    [RequiresTool("docker-registry", "skopeo", "podman", "runc")]
    public async Task An_image_of_schema_1_is_refused_with_a_command_that_converts_it()
    {
        const string Converted = "alpha://image.tar";
        TestSite site = SiteWith("alpha", PrivatePodman.OptionsIn(Folder));
        await using ToolDaemon registry = await StartAsync("compatibility: {schema1: {enabled: true}}");
        await PushAsync("one", "v2s1");

        string refusal = (await site.Fail(Orders.Single(In(Image, "shell")))).Message;

        string command = Assert.Single(refusal.Split('\''), one => one.StartsWith("skopeo", StringComparison.Ordinal));
        await PrivatePodman.MakeAsync(Folder, $"{command} -q --src-tls-verify=false", $"{site.Root}/image.tar");
        Assert.Equal(
            "one", await RunAsync(site, Line("shell", "cat /word > x", ("container", Converted)).Reads(Converted)));
    }

    private static ActivitySpec In(string image, string plugin) =>
        Line(plugin, "cat /word > x", ("environment.image", image));

    private TestSite SiteWith(string name, ExecutionOptions options, params RegistryOptions[] more) => Net.Add(
        name,
        options with { OnlyListedRegistries = true, Registries = [new() { Prefix = Host, Insecure = true }, .. more] });

    private Task<ToolDaemon> StartAsync(string more, string tls = "") => ToolDaemon.StartAsync(
        "docker-registry",
        _port,
        "serve",
        Folder.Write("server.yml", $$$"""
            version: 0.1
            log: {level: error, accesslog: {disabled: true}}
            storage: {filesystem: {rootdirectory: {{{Folder.Below("store")}}} }}
            http: {addr: '{{{Host}}}'{{{tls}}} }
            {{{more}}}
            """));

    // Returns the manifest's digest.
    private async Task<string> PushAsync(string word, string format)
    {
        await PrivatePodman.MakeAsync(
            Folder,
            $"""
            {PrivatePodman.SmallImage}
            mkdir -p w; echo {word} > w/word; tar -C w -cf word.tar word
            skopeo copy --quiet --format {format} --dest-tls-verify=false --dest-creds lab:{Password} \
              --digestfile digest tarball:image.tar:word.tar {Image}
            """,
            Folder.Below($"{word}.tar"));
        return await File.ReadAllTextAsync(Folder.Below("digest"));
    }
}
