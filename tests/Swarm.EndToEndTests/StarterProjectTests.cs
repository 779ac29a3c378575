using System.IO.Compression;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The starter project, as editors, <c>dotnet build</c> and <c>swarm</c> see it.</summary>
[Trait("Tier", "Full")]
public sealed class StarterProjectTests
{
    private static KeyValuePair<string, string?> SharedCompiler =>
        TestPrograms.BuildVariables.Single(variable => variable.Key == "UseSharedCompilation");

    [Fact]
    public async Task The_project_has_the_includes_and_packages_of_the_campaign_file()
    {
        await using TestHome home = new();
        (await home.RunAsync("campaign", "new", "my study/p")).AssertSuccess();
        Directory.CreateDirectory(home.File("my study/p/lib/deep"));
        home.File("my study/p/campaign.cs", """
            #!/usr/bin/env -S swarm campaign run
            // #:include other.cs
            /*
            #:package Absent@1.0.0
            */
            #:include lib/physics.cs
            #:package Constants@1.2.3
            _ = new Swarm.Sdk.Campaign("p").Step("square").Call(Physics.Square, Constants.Four);
            """);
        home.File("my study/p/other.cs", "Another campaign, which is not compiled.");
        home.File("my study/p/lib/physics.cs", """
            #:include **/*.cs
            static class Physics { public static int Square(int x) => Algebra.Times(x, x); }
            """);
        home.File(
            "my study/p/lib/deep/a.cs", "static class Algebra { public static int Times(int x, int y) => x * y; }");
        WriteFeed(home);

        string designTime = await DotnetAsync(
            home, "msbuild", "my study/p", "-restore", "-t:Compile", "-p:DesignTimeBuild=true",
            "-p:SkipCompilerExecution=true", "-p:ProvideCommandLineArgs=true", "-getItem:CscCommandLineArgs");
        await DotnetAsync(home, "build", "my study/p", "-warnaserror");

        Assert.All(["physics.cs", "deep/a.cs", "Constants.cs"], file => Assert.Contains(file, designTime));
    }

    [RequiresTool("nats-server")]
    public async Task The_project_of_an_older_release_runs_with_parameters_and_is_resumed()
    {
        await using TestHome home = new();
        (await home.RunAsync("campaign", "new", "p")).AssertSuccess();
        home.File("p/campaign.csproj", File.ReadAllText(home.File("p/campaign.csproj")).Replace("net11.0", "net10.0"));
        WriteFeed(home);
        home.File("p/campaign.cs", """
            #:package Constants@1.2.3
            var c = new Swarm.Sdk.Campaign("p");
            var product = c.Step("product").Call(x => x * Constants.Four, c.Parameter<int>("factor", "the factor"));
            await c.DispatchAsync();
            Console.WriteLine($"product {await product}");
            """);

        CommandResult first = await RunAsync(home, "p/campaign.csproj", "--factor", "5");
        CommandResult second =
            await RunAsync(home, "--resume", "p/campaign.csproj", "--factor", "5", "-o", "json");

        Assert.Contains("product 20", first.Output);
        Assert.Contains("product 20", second.Error);
        Assert.Contains("\"reused\":1", second.Output);
    }

    [RequiresTool("nats-server")]
    public async Task A_project_gets_the_installed_sdk_as_a_package_that_conflicts_with_none_of_its_own()
    {
        await using TestHome home = new();
        string installed = SwarmBinary.Folder;
        string feed = Directory.Exists($"{installed}/sdk") ? $"{installed}/sdk" : installed;
        home.File("nuget.config", $"""
            <configuration><packageSources><clear /><add key="swarm" value="{feed}" /></packageSources></configuration>
            """);

        // The library has the name of a package that the SDK needs, and none of its types.
        Write("Polly.Core", "Library", """<PackageReference Include="Swarm.Sdk" Version="*" />""", """
            public static class Steps
            {
                public static Swarm.Sdk.Future<int> Square(Swarm.Sdk.Campaign c) => c.Step("s").Call(x => x * x, 4);
            }
            """);
        Write("app", "Exe", """<ProjectReference Include="../Polly.Core/Polly.Core.csproj" />""", """
            var c = new Swarm.Sdk.Campaign("app");
            var square = Steps.Square(c);
            await c.DispatchAsync();
            System.Console.WriteLine($"square {await square}");
            """);

        Assert.Contains("square 16", (await RunAsync(home, "app/app.csproj")).Output);

        void Write(string name, string type, string reference, string code)
        {
            Directory.CreateDirectory(home.File(name));
            home.File($"{name}/Code.cs", code);
            home.File($"{name}/{name}.csproj", $"""
                <Project Sdk="Microsoft.NET.Sdk">
                  <PropertyGroup>
                    <OutputType>{type}</OutputType>
                    <TargetFramework>net11.0</TargetFramework>
                    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                  </PropertyGroup>
                  <ItemGroup>{reference}</ItemGroup>
                </Project>
                """);
        }
    }

    private static async Task<CommandResult> RunAsync(TestHome home, params string[] arguments)
    {
        await using ChildProgram run = home.Start(
            ["campaign", "run", "--local", .. arguments],
            new("NUGET_PACKAGES", home.File("packages")),
            new("MSBUILDDISABLENODEREUSE", "1"),
            SharedCompiler);
        return (await run.WaitAsync(TestHome.CommandTimeout)).AssertSuccess();
    }

    // A package of source needs no build of its own.
    private static void WriteFeed(TestHome home)
    {
        Directory.CreateDirectory(home.File("feed"));
        Directory.CreateDirectory(home.File("package/contentFiles/cs/any"));
        home.File("package/contentFiles/cs/any/Constants.cs", "static class Constants { public const int Four = 4; }");
        home.File("package/Constants.nuspec", """
            <package><metadata>
              <id>Constants</id><version>1.2.3</version><authors>tests</authors><description>Four</description>
            </metadata></package>
            """);
        ZipFile.CreateFromDirectory(home.File("package"), home.File("feed/Constants.1.2.3.nupkg"));
        home.File("nuget.config", """
            <configuration><packageSources><clear /><add key="feed" value="feed" /></packageSources></configuration>
            """);
    }

    private static async Task<string> DotnetAsync(TestHome home, params string[] arguments)
    {
        await using ChildProgram dotnet = ChildProgram.Start(
            ["dotnet", .. arguments, "-nodeReuse:false"],
            [
                .. home.Variables, new("NUGET_PACKAGES", home.File("packages")), SharedCompiler,
                new("DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE", "1"),
            ],
            home.Folder);
        return (await dotnet.WaitAsync(TestHome.CommandTimeout)).AssertSuccess().Output;
    }
}
