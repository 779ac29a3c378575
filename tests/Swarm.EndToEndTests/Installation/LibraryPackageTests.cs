using System.IO.Compression;
using Xunit;

namespace Swarm.EndToEndTests.Installation;

/// <summary>Authors of campaigns and plugins who use the packages from a folder, without the network.</summary>
[Collection(InstallationCollection.Name)]
[Trait("Needs", "Packages")]
[Trait("Tier", "Full")]
public sealed class LibraryPackageTests(SourceBuild build, Packages packed) : IClassFixture<Packages>
{
    private const string Plugin = """
        using Swarm.Model;
        using Swarm.Plugins;

        public sealed class CopyPlugin : IActivityPlugin
        {
            public string Name => "copy";

            public string Description => "copies its input and appends its argument";

            public ValueTask<PluginReport> ReportAsync(CancellationToken token) => new(new PluginReport(true, "1", []));

            public IReadOnlyList<string> Check(ActivitySpec activity) => [];

            public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken token)
            {
                string text = await File.ReadAllTextAsync(Path.Combine(context.WorkingDirectory, "input.txt"), token);
                await File.WriteAllTextAsync(context.OutputPaths[0], text + context.Arguments[0], token);
                return PluginOutcome.Done;
            }
        }
        """;

    // The dependencies of the packages have been there since the tests were built.
    private static string Cache => Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    [Fact]
    public void The_script_packs_the_sdk_with_the_assemblies_that_it_needs()
    {
        using ZipArchive package = ZipFile.OpenRead(packed.SdkPackage);

        Assert.Equal(
            ["Swarm.Model.dll", "Swarm.Protocol.dll", "Swarm.Sdk.dll"],
            package.Entries.Select(entry => entry.Name).Where(name => name.EndsWith(".dll", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal));
    }

    [RequiresTool("nats-server")]
    public async Task A_packaged_plugin_runs_for_a_campaign_that_uses_both_packages()
    {
        await using TestHome user = new();
        user.File("nuget.config", $"""
            <configuration>
              <packageSources>
                <clear /><add key="feed" value="{packed.Feed}" /><add key="cache" value="{Cache}" />
              </packageSources>
              <packageSourceMapping>
                <clear />
                <packageSource key="feed"><package pattern="Swarm.*" /></packageSource>
                <packageSource key="cache"><package pattern="*" /></packageSource>
              </packageSourceMapping>
            </configuration>
            """);
        KeyValuePair<string, string?> packages = new("NUGET_PACKAGES", user.File("packages"));
        Directory.CreateDirectory(user.File("plugin"));
        user.File("plugin/Copy.cs", Plugin);
        user.File("plugin/Copy.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <EnableDynamicLoading>true</EnableDynamicLoading>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Swarm.Plugins" Version="{packed.Version}" ExcludeAssets="runtime" />
              </ItemGroup>
            </Project>
            """);
        (await build.RunAsync(user, ["dotnet", "build", "plugin", "-o", "built", "-warnaserror"], packages))
            .AssertSuccess();
        Directory.CreateDirectory(user.File("config/swarm"));
        user.File("config/swarm/local.yaml", $"plugins: [{user.File("built/Copy.dll")}]");
        user.File("campaign.cs", $$"""
            #:package Swarm.Sdk@{{packed.Version}}
            #:package Swarm.Plugins@{{packed.Version}}
            #:property PublishAot=false
            using Swarm.Sdk;

            using SwarmClient client = SwarmClient.Connect();
            Swarm.Sdk.Views.AgentStatus status = await client.StatusAsync();
            Swarm.Model.ErrorCode shared = new Swarm.Plugins.PluginOutcome(Swarm.Model.ErrorCode.Canceled, "").Code;

            var campaign = new Swarm.Sdk.Campaign("outside");
            campaign.Step("copy").Plugin("copy", $"{status.Agent} {shared}").On("tag:any-tag")
                .Reads("file://{{user.File("input.txt", "from ")}}").Writes("copy.txt");
            return (await (await campaign.DispatchAsync()).Completion).Succeeded ? 0 : 1;
            """);

        (await build.RunAsync(user, [build.Command, "campaign", "run", "campaign.cs", "--local"], packages))
            .AssertSuccess();

        (await build.RunAsync(user, [build.Command, "data", "get", "last/copy", "copy.txt", "--local"]))
            .AssertSuccess();
        Assert.Equal("from localhost Canceled", File.ReadAllText(user.File("copy.txt")));
        Assert.True(Directory.Exists(user.File($"packages/swarm.sdk/{packed.Version}")));
    }
}
