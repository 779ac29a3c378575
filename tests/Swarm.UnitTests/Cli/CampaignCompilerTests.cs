using System.Reflection;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using Swarm.Cli;
using Swarm.Cli.Campaign;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The built-in compiler builds what a file says now, or leaves the file to the .NET SDK.</summary>
public sealed class CampaignCompilerTests : IDisposable
{
    private const string Campaign = "work/campaign.cs";

    private readonly string _root = Directory.CreateTempSubdirectory("swarm-compiler-").FullName;
    private readonly Dictionary<string, string> _variables = [];
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task An_edit_of_a_nested_include_is_compiled_although_its_size_and_time_are_the_same()
    {
        const string Source = "#!/bin/swarm\r\n/*\n#:package No@1\n*/\n// a\r#:include lib/a b.cs\r\nreturn B.Value;";
        Write("work/lib/a b.cs", "#:include ../../b.cs");
        foreach (int value in (int[])[1, 2, 1])
        {
            Write("b.cs", $"#:include work/lib/a b.cs\nclass B {{ public const int Value = {value}; }}");

            Assert.Equal(value, Run(await BuildAsync(Source)));
        }
    }

    [Fact]
    public async Task An_emptied_cache_entry_is_compiled_again()
    {
        File.WriteAllBytes((await BuildAsync("return 7;")).Assembly!, []);

        Assert.Equal(7, Run(await BuildAsync("return 7;")));
    }

    [Fact]
    public async Task A_file_may_have_the_name_of_a_library() => Assert.Equal(3, Run(await NewCompiler().BuildAsync(
        Write("work/Swarm.Sdk.cs", "return new Swarm.Sdk.Campaign(\"abc\").Name.Length;"), default)));

    [Fact]
    public async Task An_edit_while_the_agent_starts_is_compiled()
    {
        CampaignCompiler compiler = NewCompiler();
        Task<CampaignBuild> begun = compiler.BuildAsync(Write(Campaign, "return 1;"), default);

        Assert.Equal(2, Run(await compiler.BuildAsync(Write(Campaign, "return 2;"), default)));
        Assert.Equal(1, Run(await begun));
    }

    [Fact]
    public async Task A_program_is_cached_until_it_was_not_used_for_90_days()
    {
        const string Source = "int unused; return 1;";
        CampaignBuild used = await BuildAsync(Source);
        CampaignBuild unused = await BuildAsync("return 2;");
        Assert.Contains("(1,5): warning CS0168", Assert.Single(used.Messages));

        _time.Advance(TimeSpan.FromDays(91));
        Assert.Empty((await BuildAsync(Source)).Messages);
        await BuildAsync("return 3;");

        Assert.True(File.Exists(used.Assembly));
        Assert.False(File.Exists(unused.Assembly));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task A_byte_order_mark_decides_the_encoding(string encoding)
    {
        Write("work/é.cs", "");
        string file = Write(Campaign, "");
        await File.WriteAllTextAsync(file, "#:include é.cs\nreturn 'µ';", Encoding.GetEncoding(encoding));

        Assert.Equal('µ', Run(await NewCompiler().BuildAsync(file, default)));
    }

    [Theory]
    [InlineData("\nreturn missing;", "(2,8): error CS0103")]
    [InlineData("return missing", "(1,15): error CS1002")]
    [InlineData("return 1;\n#:package Late@1\n", "(2,2): error CS9297")]
    [InlineData("\0\0\0", ": error CS2015")]
    public async Task An_error_has_its_place(string source, string expected)
    {
        CampaignBuild build = await BuildAsync(source);

        Assert.Null(build.Assembly);
        Assert.StartsWith($"{_root}/{Campaign}{expected}", Assert.Single(build.Messages));
    }

    [Fact]
    public async Task A_missing_include_and_an_unusable_cache_are_named()
    {
        Write("swarm-programs", "");

        Assert.Contains(
            "work/none.cs", (await Assert.ThrowsAsync<FormatException>(() => BuildAsync("#:include none.cs"))).Message);
        Assert.Contains(
            "XDG_DATA_HOME",
            (await Assert.ThrowsAsync<HostConfigurationException>(() => BuildAsync("return 1;"))).Message);
    }

    [Theory]
    [InlineData("#:package A@1", "#:package A@1")]
    [InlineData("  #:property A=b", "#:property A=b")]
    [InlineData("#:include *.cs", "*.cs")]
    [InlineData("#:include a.resx", "a.resx")]
    [InlineData("using R = System.Text.RegularExpressions.GeneratedRegexAttribute;", "GeneratedRegex")]
    [InlineData("[JsonSerializable(typeof(int))] partial class C;", "JsonSerializable")]
    [InlineData("return typeof(Program).Assembly.Location.Length;", "Assembly.Location")]
    [InlineData(
        "using Microsoft.Extensions.Configuration; new ConfigurationBuilder().AddUserSecrets<Program>();", "Secrets")]
    public async Task Some_code_needs_the_sdk_also_when_it_is_cached(string source, string reason)
    {
        Assert.Contains(reason, (await BuildAsync(source)).SdkReason);
        Assert.Contains(reason, (await BuildAsync(source)).SdkReason);
    }

    [Theory]
    [InlineData("Directory.Build.props", "", true)]
    [InlineData("Directory.Build.targets", "", true)]
    [InlineData("Directory.Packages.props", "", true)]
    [InlineData("work/global.json", "", true)]
    [InlineData("work/campaign.run.json", "", true)]
    [InlineData(".editorconfig", "[*]\ndotnet_diagnostic.CS0168.severity = error", true)]
    [InlineData(".editorconfig", "[*]\nindent_size = 2", false)]
    [InlineData("nuget.config", "", false)]
    [InlineData("Directory.Build.props", BuildSettings.IgnoreMark, false)]
    public async Task A_new_build_file_needs_the_sdk_if_it_has_an_effect(string name, string text, bool hasEffect)
    {
        await BuildAsync("return 1;");
        string path = Write(name, text);

        Assert.Equal(hasEffect ? $"'{path}' applies to it" : null, (await BuildAsync("return 1;")).SdkReason);
    }

    [Fact]
    public async Task The_starter_needs_the_sdk_only_with_a_build_property()
    {
        Write("work/Directory.Build.props", Starter.TemplateOf("Directory.Build.props").ReplaceLineEndings("\r\n"));
        Assert.NotNull((await BuildAsync(Starter.TemplateOf("campaign.cs"))).Assembly);

        _variables["DefineConstants"] = "SMALL";

        Assert.Contains("DefineConstants", (await BuildAsync(Starter.TemplateOf("campaign.cs"))).SdkReason);
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task The_examples_compile_without_warnings()
    {
        string[] files = Directory.GetFiles(
            $"{AppContext.BaseDirectory}../../../../campaigns", "campaign.cs", SearchOption.AllDirectories);
        Assert.NotEmpty(files);
        foreach (string file in files)
        {
            CampaignBuild build = await NewCompiler().BuildAsync(Path.GetFullPath(file), default);

            Assert.Null(build.SdkReason);
            Assert.Empty(build.Messages);
        }
    }

    private static int Run(CampaignBuild build)
    {
        Assert.Empty(build.Messages);
        return Assembly.Load(File.ReadAllBytes(build.Assembly!)).EntryPoint!.CreateDelegate<Func<string[], int>>()([]);
    }

    private CampaignCompiler NewCompiler() => new(() => _root, _variables.GetValueOrDefault, _time);

    private Task<CampaignBuild> BuildAsync(string source) => NewCompiler().BuildAsync(Write(Campaign, source), default);

    private string Write(string name, string text)
    {
        string path = Path.Combine(_root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch);
        return path;
    }
}
