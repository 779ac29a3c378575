using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Execution;

public sealed class ArgumentExpansionTests
{
    private static readonly string s_digest = Digest.Of("x"u8).ToString();

    private static readonly Workspace s_workspace = WorkspaceOf(new ActivitySpec
    {
        Name = "use",
        Plugin = "shell",
        OutputDirectory = DataRef.Parse("@agentdir/out"),
        Inputs =
        [
            ActivityInput.Of(DataRef.Parse("activity://make")),
            ActivityInput.Of(DataRef.Parse("activity://make/d/x")),
            ActivityInput.Of(DataRef.Parse("B://tools/run.sh")),
            ActivityInput.Of(DataRef.Parse("data/in.txt")),
            new ActivityInput(DataRef.Parse("other.txt"), "renamed.txt"),
            ActivityInput.Of(DataRef.Parse("@agentdir/shared")),
            ActivityInput.Of(DataRef.Parse($"https://h/x.sif#sha256={s_digest}")),
            ActivityInput.Of(DataRef.Parse($"told.txt#sha256={s_digest}")),
        ],
    });

    private static readonly ArgumentExpansion s_expansion = new(
        s_workspace,
        [
            Staged(0, "d", "e"), Staged(1, "x"), Staged(2, "run.sh"), Staged(3, "data/in.txt"),
                Staged(4, "renamed.txt"),
            Staged(5, "shared"), Staged(6, "x.sif"), Staged(7, "told.txt"),
        ]);

    private static readonly string[] s_pieces =
    [
        "@agentdir", "@workingdir", "@outputdir", "@agentdirx", "@", "=", "==", "/", "/a b", "..", "activity://make",
            "d/x",
        "activity://make/d", "B://tools/run.sh", "other.txt", "data/in.txt", "x", "$HOME", "--in", " ", "é", "\n", "",
    ];

    public static TheoryData<string, string> Cases => new()
    {
        { "@agentdir", "A" },
        { "@agentdir/x", "A/x" },
        { "@agentdirx", "@agentdirx" },
        { "x@agentdir", "x@agentdir" },
        { " @agentdir", " @agentdir" },
        { "--out=@outputdir/x", "--out=A/out/x" },
        { "a=b=@workingdir", "a=b=W" },
        { "@workingdir=@agentdir", "@workingdir=A" },
        { "activity://make", "W" },
        { "activity://make/d/x", "W/x" },
        { "activity://make/e", "W/e" },
        { "activity://maker", "activity://maker" },
        { "B://tools/run.sh", "W/run.sh" },
        { "b://tools/run.sh", "b://tools/run.sh" },
        { "data/in.txt", "data/in.txt" },
        { "other.txt", "W/renamed.txt" },
        { "-f=other.txt", "-f=W/renamed.txt" },
        { "another.txt", "another.txt" },
        { "@agentdir/shared", "W/shared" },
        { "@agentdir/shared/x", "W/shared/x" },
        { "@agentdir/sharedx", "A/sharedx" },
        { "@agentdir/../../x", "A/../../x" },
        { "@AGENTDIR/x", "@AGENTDIR/x" },
        { $"https://h/x.sif#sha256={s_digest}", "W/x.sif" },
        { $"--image=https://h/x.sif#sha256={s_digest.ToUpperInvariant()}/Y", "--image=W/x.sif/Y" },
        { $"HTTPS://h/x#sha256={s_digest.ToUpperInvariant()}", $"HTTPS://h/x#sha256={s_digest.ToUpperInvariant()}" },
        { $"told.txt#sha256={s_digest}", "W/told.txt" },
        { "told.txt", "told.txt" },
        { "", "" },
        { "=", "=" },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public void References_expand_at_the_start_of_a_word(string argument, string expected)
    {
        string path = expected.Replace("=W", "=" + s_workspace.WorkingDir, StringComparison.Ordinal)
            .Replace("=A", "=" + s_workspace.AgentDir, StringComparison.Ordinal);
        path = path.StartsWith('W') ? s_workspace.WorkingDir + path[1..]
            : path.StartsWith('A') ? s_workspace.AgentDir + path[1..] : path;

        Assert.Equal(path, s_expansion.Expand(argument));
    }

    [Fact]
    public void Expansion_matches_a_reference_implementation()
    {
        Arbitrary<string> arguments = Gen.Elements(s_pieces).ListOf().Select(string.Concat).ToArbitrary();
        Check.QuickThrowOnFailure(Prop.ForAll(arguments, argument =>
            s_expansion.Expand(argument) == ExpandPieces(argument.Split('='))));
    }

    // A reference implementation: expands each piece between '=' separately, longest match first.
    private static string ExpandPieces(string[] pieces) =>
        string.Join('=', pieces.Select((piece, i) => ExpandWord(piece, isLast: i == pieces.Length - 1)));

    private static string ExpandWord(string word, bool isLast)
    {
        (string Text, string Path)[] known =
        [
            ("activity://make/d/x", s_workspace.WorkingDir + "/x"),
                ("B://tools/run.sh", s_workspace.WorkingDir + "/run.sh"),
            ("@agentdir/shared", s_workspace.WorkingDir + "/shared"), ("activity://make", s_workspace.WorkingDir),
            ("@workingdir", s_workspace.WorkingDir), ("@outputdir", s_workspace.OutputDir),
            ("@agentdir", s_workspace.AgentDir), ("other.txt", s_workspace.WorkingDir + "/renamed.txt"),
        ];
        foreach ((string text, string path) in known)
        {
            if ((isLast && word == text) || word.StartsWith(text + "/", StringComparison.Ordinal))
            {
                return path + word[text.Length..];
            }
        }

        return word;
    }

    private static StagedInput Staged(int index, params string[] names) => new(
        s_workspace.Order.Spec.Inputs[index].Ref,
            [.. names.Select(name => Path.Combine(s_workspace.WorkingDir, name))]);

    private static Workspace WorkspaceOf(ActivitySpec spec)
    {
        ActivitySpec make = new()
        {
            Name = "make",
            Plugin = "shell",
            Outputs =
            [DataRef.Parse("d"), DataRef.Parse("e")]
        };
        CarriedFile[] files =
        [
            new("data/in.txt", 1, default, false), new("other.txt", 1, default, false),
            new("told.txt", 1, Digest.Of("x"u8), false),
        ];
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse("c"), "c", [make, spec], files);
        RunOrder order = new(new ActivityId(graph.Id, 1), Attempt.First, graph, new Dictionary<int, ProducedOutput>());
        return new Workspace(new AgentFolders("/agent"), order);
    }
}
