namespace RocketAspire.Tool.Output;

/// <summary>What a command tells. People read it as text, scripts as JSON; <see cref="AnswerWriter"/> writes both.</summary>
internal interface IAnswer;

/// <summary>The answer of a command that has written standard output itself.</summary>
internal sealed class WrittenAnswer : IAnswer;
